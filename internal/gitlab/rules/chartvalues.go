package rules

import (
	"strings"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// AdviseChartValues adds advice to the findings about a GitLabCore that are fixed in spec.chart.values. For example,
// spec.postgresql.port is not a field, so the user is told to set global.psql.port. The findings are updated in place.
func AdviseChartValues(faults []finding.Fault) []finding.Fault {
	// Users often expect these fields, but the settings exist only as chart values.
	chartValueByField := map[string]string{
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

	for i, fault := range faults {
		chartValue, hasChartValue := chartValueByField[fault.Field]

		switch {
		case fault.Code == finding.FieldUnknown && hasChartValue:
			faults[i] = fault.Advise("set " + chartValue + " in spec.chart.values")
		case IsMisplacedValues(fault) && fault.Field == "spec.values":
			faults[i] = fault.Advise("move it to spec.chart.values")
		case IsMisplacedValues(fault):
			faults[i] = fault.WithFix(finding.Fix{
				When: "if it is a chart value",
				Do:   "indent it under spec.chart.values",
			})
		case fault.Field == "spec.redis.passwordSecretRef" && fault.Value == finding.Absent:
			faults[i] = fault.WithFix(finding.Fix{
				When: "for a Redis without a password",
				Do: "remove spec.redis and set global.redis.host and global.redis.auth.enabled: false " +
					"in spec.chart.values",
			})
		}
	}

	return faults
}

// IsMisplacedValues reports whether a finding is about an unknown field that looks like chart values written outside
// spec.chart.values, such as spec.values or spec.chart.global.
func IsMisplacedValues(fault finding.Fault) bool {
	// A field with a spelling suggestion is more likely a typo.
	if fault.Code != finding.FieldUnknown || fault.Suggestion != "" {
		return false
	}
	if fault.Field == "spec.values" || fault.Field == "spec.global" {
		return true
	}

	// A key directly under spec.chart is probably indented one level too little, unless it is a setting of the release.
	key, isUnderChart := strings.CutPrefix(fault.Field, "spec.chart.")
	isDirectChild := isUnderChart && !strings.ContainsAny(key, ".[")
	return isDirectChild && key != "version" && key != "valuesFrom"
}
