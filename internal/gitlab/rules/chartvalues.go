package rules

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// AdviseChartValues names the chart value to write where a GitLabCore is refused for a setting of a
// server that has no field, and the place for chart values that are written elsewhere.
func AdviseChartValues(faults []finding.Fault) []finding.Fault {
	instead := map[string]string{
		"spec.postgresql.port":     "global.psql.port",
		"spec.postgresql.database": "global.psql.database",
		"spec.postgresql.username": "global.psql.username",
		"spec.postgresql.user":     "global.psql.username",
		"spec.redis.port":          "global.redis.port",
		"spec.redis.database":      "global.redis.database",
		"spec.redis.user":          "global.redis.user",
		"spec.redis.username":      "global.redis.user",
		"spec.redis.scheme":        "global.redis.scheme",
		"spec.redis.sentinels":     "global.redis.sentinels",
	}
	for i, f := range faults {
		switch value, known := instead[f.Field]; {
		case f.Code == finding.FieldUnknown && known:
			faults[i] = f.Advise("set " + value + " in spec.chart.values")
		case IsMisplacedValues(f) && f.Field == "spec.values":
			faults[i] = f.Advise("move it to spec.chart.values")
		case IsMisplacedValues(f):
			faults[i] = f.WithFix(finding.Fix{When: "if it is a chart value", Do: "indent it under spec.chart.values"})
		case f.Field == "spec.redis.passwordSecretRef" && f.Value == finding.Absent:
			faults[i] = f.WithFix(finding.Fix{
				When: "for a Redis without a password",
				Do:   "remove spec.redis and set global.redis.host and global.redis.auth.enabled: false in spec.chart.values",
			})
		}
	}

	return faults
}

// IsMisplacedValues reports whether a finding is about an unknown field that looks like chart
// values outside spec.chart.values.
func IsMisplacedValues(f finding.Fault) bool {
	if f.Code != finding.FieldUnknown || f.Suggestion != "" {
		return false
	}
	key, besideValues := strings.CutPrefix(f.Field, "spec.chart.")
	return f.Field == "spec.values" || f.Field == "spec.global" ||
		(besideValues && key != "version" && key != "valuesFrom" && !strings.ContainsAny(key, ".["))
}
