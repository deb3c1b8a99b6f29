// LibYAML's parser without its header, whose types would clash with those of the copy in Yams.
// This target links no library: `ternd` uses the system's, and `tern` uses that copy.
// See "No Foundation in ternd" in Sources/Store/README.md.
#pragma once

#include <stdbool.h>
#include <stddef.h>

enum __attribute__((enum_extensibility(closed))) tern_yaml_kind {
    TernYAMLScalar,
    TernYAMLAlias,
    TernYAMLSequenceStart,
    TernYAMLMappingStart,
    TernYAMLCollectionEnd,
    TernYAMLDocumentEnd,
    TernYAMLError,
};

/// Its pointers may be null, and are valid until the parser's next call.
struct tern_yaml_event {
    enum tern_yaml_kind kind;
    /// From 1. An error has no column.
    size_t line, column;
    const unsigned char *anchor, *tag;
    /// A scalar's value, an alias's name, or an error's description.
    const unsigned char *text;
    size_t length;
    bool is_plain;
};

struct tern_yaml_parser;

/// Copies the UTF-8 text. Aborts if there is no memory, as Swift does.
struct tern_yaml_parser *tern_yaml_open(const char *text, size_t length);
struct tern_yaml_event tern_yaml_next(struct tern_yaml_parser *parser);
void tern_yaml_close(struct tern_yaml_parser *parser);
