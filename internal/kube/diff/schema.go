package diff

import (
	"fmt"
	"slices"
	"strings"
)

const (
	schemaRoot = ".schema.openAPIV3Schema"
	// maxSchemaLines is how many changes of a CRD's schema are named.
	maxSchemaLines = 20
)

// InSchema reports whether a field of a CRD belongs to the schema of a version.
func InSchema(f Field) bool { return strings.Contains(f.Name, schemaRoot) }

// SchemaSummary prints the changed fields of a CRD's schemas with one line each: removed properties
// first, then changed rules, then added properties. Descriptions are only counted.
func SchemaSummary(fields []Field) []string {
	var removed, changed, added []string
	descriptions := 0
	for _, f := range fields {
		version, below, _ := strings.Cut(f.Name, schemaRoot)
		version = strings.TrimSuffix(strings.TrimPrefix(version, "spec.versions[name="), "]")
		name := version + " " + strings.TrimPrefix(strings.ReplaceAll(below, ".properties.", "."), ".")
		isProperty := len(f.Path) > 1 && f.Path[len(f.Path)-2] == "properties"
		switch {
		case f.Key() == "description" && !isProperty:
			descriptions++
		case isProperty && f.After == nil:
			removed = append(removed, "- "+name)
		case isProperty && f.Before == nil:
			added = append(added, "+ "+name)
		default:
			changed = append(changed, "  "+name+" changes")
		}
	}

	lines := slices.Concat(removed, changed, added)
	return append(
		lines[:min(len(lines), maxSchemaLines)],
		fmt.Sprintf(
			"  in all: %d removed, %d changed, %d added, %d descriptions",
			len(removed),
			len(changed),
			len(added),
			descriptions,
		),
	)
}
