# SPDX-License-Identifier: Apache-2.0
"""Asks a replica and its primary for what comparison.py compares."""

from failoverd_drivers import comparison
from failoverd_drivers.mariadb import layout
from failoverd_drivers.mariadb.client import Connection, literal

#: The settings that differ by node, or that the driver changes with the state of the copy.
OWN = {
    *layout.REQUIRED,
    *"""aria_log_dir_path basedir bind_address character_sets_dir datadir extra_port
    general_log_file gtid_binlog_pos gtid_binlog_state gtid_current_pos gtid_slave_pos hostname
    init_file innodb_data_home_dir innodb_log_group_home_dir innodb_temp_data_file_path
    innodb_tmpdir innodb_undo_directory lc_messages_dir log_bin_basename log_bin_index log_error
    log_slow_query_file pid_file plugin_dir port relay_log_basename report_host report_port
    server_id server_uid slave_load_tmpdir slave_parallel_mode slow_query_log_file socket ssl_ca
    ssl_capath ssl_cert ssl_key tmpdir tx_read_only version""".split(),
}
#: The server's other origins are COMPILE-TIME, AUTO and ENVIRONMENT.
CONFIGURED = """
    SELECT lower(variable_name), variable_type FROM information_schema.system_variables
    WHERE global_value_origin IN ('CONFIG', 'COMMAND-LINE', 'SQL')"""
PLUGINS = """
    SELECT plugin_name, plugin_version FROM information_schema.plugins
    WHERE plugin_status = 'ACTIVE' AND plugin_library IS NOT NULL"""
#: Other settings of the type VARCHAR are free text, which is not shown.
WORDS = ("time_zone",)
SENTENCE = "{name} differs from the primary: set it to '{theirs}'"


def report(sql: Connection, types: dict[str, str]) -> "comparison.Report":
    """The report about the settings in `types`, which either node has configured."""
    reporter = comparison.Reporter(sql.value("@@version").partition("-")[0])
    names = ", ".join(map(literal, ["", *types]))
    for name, value in sql.query(f"SHOW GLOBAL VARIABLES WHERE Variable_name IN ({names})"):
        is_text = types.get(name, "VARCHAR") == "VARCHAR" and name not in WORDS
        reporter.add("setting", name, value, is_text)
    reporter.report.update({f"plugin:{name}": version for name, version in sql.query(PLUGINS)})
    return reporter.report


def warning(own: Connection, primary: Connection) -> "str | None":
    rows = (row for sql in (primary, own) for row in sql.query(CONFIGURED))
    types = {name: kind for name, kind in rows if name not in OWN}
    return comparison.warning(report(own, types), report(primary, types), sentence=SENTENCE)
