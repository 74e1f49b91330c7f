package derive

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// MainDatabaseShadows returns the values under global.psql.main that replace a part of spec.postgresql.
// The chart prefers them to global.psql, so merging the layers shows no conflict.
func MainDatabaseShadows(effective values.Effective) []values.Shadow {
	var shadows []values.Shadow
	for _, setting := range []values.Path{{"host"}, {"password", "secret"}, {"password", "key"}} {
		fieldPath := slices.Concat(values.Path{"global", "psql"}, setting)
		mainPath := slices.Concat(values.Path{"global", "psql", "main"}, setting)

		fieldValue := textAt(effective, fieldPath...)
		mainValue := textAt(effective, mainPath...)
		if fieldValue == "" || mainValue == "" || mainValue == fieldValue {
			continue
		}

		if field := effective.Origin(fieldPath); field.Kind == values.Derived {
			shadows = append(shadows, values.Shadow{
				Kind:  values.FieldShadowed,
				Path:  fieldPath,
				Upper: effective.Origin(mainPath),
				Lower: field,
			})
		}
	}
	return shadows
}
