/* SPDX-License-Identifier: Apache-2.0 */
/*
 * A stand-in for the Windows Filtering Platform. It drops no packet and knows no transaction. Each
 * object is a file in C:\wfp, from which tests compute the verdict; wine deletes those of a dynamic
 * session with their process. Without that directory the service does not run. Persistent
 * objects are in C:\lab, which outlasts a boot.
 */
#include <winsock2.h>
#include <fwpmtypes.h>
#include <sddl.h>
#include <stdio.h>
#include <stdlib.h>

enum { FILES_MAX = 64, DYNAMIC = 1, PERSISTENT = 1 };

struct session {
	bool is_dynamic;
	unsigned count;
	HANDLE files[FILES_MAX];
};

struct text {
	char text[128];
};

static struct text hex(const char *head, const void *sixteen)
{
	struct text made;
	int length = snprintf(made.text, sizeof made.text, "%s", head);
	for (int i = 0; i < 16; i++)
		length += snprintf(made.text + length, sizeof made.text - length, "%02x",
		                   ((const UINT8 *)sixteen)[i]);
	return made;
}

static const char FILTER[] = "C:\\wfp\\filter-", SUBLAYER[] = "C:\\wfp\\sublayer-";
static const char KEPT_FILTER[] = "C:\\lab\\filter-", KEPT_SUBLAYER[] = "C:\\lab\\sublayer-";

static bool exists(const char *path)
{
	return GetFileAttributesA(path) != INVALID_FILE_ATTRIBUTES;
}

static DWORD create(struct session *session, const char *path, const char *text)
{
	DWORD written;
	HANDLE file = CreateFileA(path, GENERIC_WRITE, FILE_SHARE_READ, NULL, CREATE_NEW,
	                          session->is_dynamic ? FILE_FLAG_DELETE_ON_CLOSE : 0, NULL);
	if (file == INVALID_HANDLE_VALUE)
		return exists(path) ? FWP_E_ALREADY_EXISTS : RPC_S_SERVER_UNAVAILABLE;
	WriteFile(file, text, (DWORD)strlen(text), &written, NULL);
	if (session->is_dynamic && session->count < FILES_MAX)
		session->files[session->count++] = file;
	else
		CloseHandle(file);
	return NO_ERROR;
}

DWORD WINAPI our_FwpmEngineOpen0(const wchar_t *server, UINT32 service, void *identity,
                                 const FWPM_SESSION0 *wanted, struct session **session)
{
	if (server != NULL || service != RPC_C_AUTHN_WINNT || identity != NULL)
		return ERROR_NOT_SUPPORTED;
	if (!exists("C:\\wfp"))
		return EPT_S_NOT_REGISTERED;
	*session = calloc(1, sizeof **session);
	(*session)->is_dynamic = (wanted->flags & DYNAMIC) != 0;
	return NO_ERROR;
}

DWORD WINAPI our_FwpmEngineClose0(struct session *session)
{
	for (unsigned i = 0; i < session->count; i++)
		CloseHandle(session->files[i]);
	free(session);
	return NO_ERROR;
}

DWORD WINAPI our_FwpmTransactionBegin0(struct session *session, UINT32 flags)
{
	(void)session, (void)flags;
	return NO_ERROR;
}

DWORD WINAPI our_FwpmTransactionCommit0(struct session *session)
{
	(void)session;
	return NO_ERROR;
}

DWORD WINAPI our_FwpmSubLayerAdd0(struct session *session, const FWPM_SUBLAYER0 *sublayer,
                                  void *rights)
{
	(void)rights;
	if (sublayer->displayData.name == NULL)
		return FWP_E_NULL_DISPLAY_NAME;
	const char *head = (sublayer->flags & PERSISTENT) != 0 ? KEPT_SUBLAYER : SUBLAYER;
	return create(session, hex(head, &sublayer->subLayerKey).text, "");
}

DWORD WINAPI our_FwpmSubLayerGetByKey0(struct session *session, const GUID *key, void **found)
{
	*found = session;
	if (!exists("C:\\wfp"))
		return RPC_S_SERVER_UNAVAILABLE;
	return exists(hex(SUBLAYER, key).text) ? NO_ERROR : FWP_E_SUBLAYER_NOT_FOUND;
}

DWORD WINAPI our_FwpmSubLayerDeleteByKey0(struct session *session, const GUID *key)
{
	(void)session;
	return DeleteFileA(hex(SUBLAYER, key).text) || DeleteFileA(hex(KEPT_SUBLAYER, key).text)
	           ? NO_ERROR
	           : FWP_E_SUBLAYER_NOT_FOUND;
}

/* Writes "LAYER WEIGHT ACTION", and "FIELD=VALUE" for each condition. */
static DWORD add_persistent(struct session *session, const FWPM_FILTER0 *filter)
{
	char line[512];
	if (!exists(hex(KEPT_SUBLAYER, &filter->subLayerKey).text))
		return FWP_E_LIFETIME_MISMATCH;
	int length =
	    snprintf(line, sizeof line, "%08lx %u %s", filter->layerKey.Data1, filter->weight.uint8,
	             filter->action.type == FWP_ACTION_BLOCK ? "block" : "permit");
	for (UINT32 i = 0; i < filter->numFilterConditions; i++) {
		const FWP_CONDITION_VALUE0 *value = &filter->filterCondition[i].conditionValue;
		char number[8], *text = number;
		if (value->type == FWP_SECURITY_DESCRIPTOR_TYPE)
			ConvertSecurityDescriptorToStringSecurityDescriptorA(
			    value->sd->data, SDDL_REVISION_1, DACL_SECURITY_INFORMATION, &text,
			    NULL);
		else
			snprintf(number, sizeof number, "%u",
			         value->type == FWP_UINT8 ? value->uint8 : value->uint16);
		length += snprintf(line + length, sizeof line - length, " %08lx=%s",
		                   filter->filterCondition[i].fieldKey.Data1, text);
	}
	return create(session, hex(KEPT_FILTER, &filter->filterKey).text, line);
}

/* Writes "LAYER WEIGHT ACTION ADDRESS". */
DWORD WINAPI our_FwpmFilterAdd0(struct session *session, const FWPM_FILTER0 *filter, void *rights,
                                UINT64 *id)
{
	struct text address = {"any"};
	char line[256];
	(void)rights, (void)id;
	if (filter->displayData.name == NULL)
		return FWP_E_NULL_DISPLAY_NAME;
	if (filter->weight.type != FWP_UINT8 || filter->weight.uint8 > 15)
		return FWP_E_INVALID_WEIGHT;
	if ((filter->flags & PERSISTENT) != 0)
		return add_persistent(session, filter);
	if (!exists(hex(SUBLAYER, &filter->subLayerKey).text))
		return FWP_E_SUBLAYER_NOT_FOUND;
	if (filter->numFilterConditions > 0) {
		const FWP_CONDITION_VALUE0 *value = &filter->filterCondition->conditionValue;
		if (value->type == FWP_UINT32)
			snprintf(address.text, sizeof address.text, "%08x", value->uint32);
		else
			address = hex("", value->byteArray16);
	}
	snprintf(line, sizeof line, "%08lx %u %s %s", filter->layerKey.Data1, filter->weight.uint8,
	         filter->action.type == FWP_ACTION_BLOCK ? "block" : "permit", address.text);
	return create(session, hex(FILTER, &filter->filterKey).text, line);
}

DWORD WINAPI our_FwpmFilterGetByKey0(struct session *session, const GUID *key, void **found)
{
	*found = session;
	return exists(hex(FILTER, key).text) ? NO_ERROR : FWP_E_FILTER_NOT_FOUND;
}

DWORD WINAPI our_FwpmFilterDeleteByKey0(struct session *session, const GUID *key)
{
	(void)session;
	return DeleteFileA(hex(FILTER, key).text) || DeleteFileA(hex(KEPT_FILTER, key).text)
	           ? NO_ERROR
	           : FWP_E_FILTER_NOT_FOUND;
}

void WINAPI our_FwpmFreeMemory0(void **memory)
{
	*memory = NULL;
}
