package diff

import (
	"fmt"
	"slices"
	"strings"
)

const (
	// schemaRoot is the part of a field name that leads from a version of a CRD to its schema.
	schemaRoot = ".schema.openAPIV3Schema"
	// maxSchemaLines is how many changes a summary lists. The rest are only counted.
	maxSchemaLines = 20
)

// InSchema reports whether a changed field of a CRD belongs to the schema of a version.
func InSchema(field Field) bool {
	return strings.Contains(field.Name, schemaRoot)
}

// SchemaSummary condenses the changes in a CRD's schemas, whose full diff would be too long to read.
// It returns one line per change: removed properties first, then changed rules, then added properties.
// The last line has the totals. Changed descriptions are only counted.
func SchemaSummary(fields []Field) []string {
	var removed, changed, added []string
	descriptions := 0
	for _, field := range fields {
		name := shortSchemaName(field.Name)
		isProperty := isSchemaProperty(field)

		switch {
		case field.Key() == "description" && !isProperty:
			descriptions++
		case isProperty && field.After == nil:
			removed = append(removed, "- "+name)
		case isProperty && field.Before == nil:
			added = append(added, "+ "+name)
		default:
			changed = append(changed, "  "+name+" changes")
		}
	}

	lines := slices.Concat(removed, changed, added)
	if len(lines) > maxSchemaLines {
		lines = lines[:maxSchemaLines]
	}

	totals := fmt.Sprintf("  in all: %d removed, %d changed, %d added, %d descriptions",
		len(removed), len(changed), len(added), descriptions)
	return append(lines, totals)
}

// isSchemaProperty reports whether a field declares a property, as opposed to a keyword such as "type".
func isSchemaProperty(field Field) bool {
	parentIndex := len(field.Path) - 2
	return parentIndex >= 0 && field.Path[parentIndex] == "properties"
}

// shortSchemaName reduces the name of a schema field to the version and the path in the custom resource. For example,
// "spec.versions[name=v1].schema.openAPIV3Schema.properties.spec.properties.size" becomes "v1 spec.size".
func shortSchemaName(name string) string {
	version, path, _ := strings.Cut(name, schemaRoot)

	version = strings.TrimPrefix(version, "spec.versions[name=")
	version = strings.TrimSuffix(version, "]")

	path = strings.ReplaceAll(path, ".properties.", ".")
	path = strings.TrimPrefix(path, ".")

	return version + " " + path
}
