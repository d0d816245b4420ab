/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds the tags and attributes in XML from agents and servers. This is no parser: it builds no
 * tree and decodes no entities, and it skips what is not well-formed, because an interpreter's
 * warnings may be mixed in.
 */
#pragma once

/* A range of the text: its unread rest, the inside of a tag, or a value. */
struct xml_piece {
	const char *at, *end;
};

/* Stores the inside of the next tag in *tag, and advances *text to what follows that tag. Skips
 * comments. Returns false if no complete tag is left. */
bool xml_next_tag(struct xml_piece *text, struct xml_piece *tag);
/* Returns the name of the element that the tag begins; it is empty for an end tag. */
struct xml_piece xml_name(struct xml_piece tag);
/* Returns the value of the attribute, or an empty piece if the tag has no such attribute. */
struct xml_piece xml_attribute(struct xml_piece tag, const char *name);
bool xml_equals(struct xml_piece piece, const char *word);
/* Returns whether the value is "1" or "true". */
bool xml_is_true(struct xml_piece value);
