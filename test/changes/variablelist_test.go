package changes

import (
	"testing"

	. "github.com/onsi/gomega"
)

func TestTheAdviceForAListOfVariablesSetsTheVariable(t *testing.T) {
	g := NewWithT(t)
	withEnv := func(env string) string {
		const template = "data: { {{- range $name, $value := .Values.env }}{{ quote $name }}: {{ quote $value }},{{ end -}} }"
		files := ChartInCluster(InWeb("ConfigMap", "env", template), "<<|values: {env: "+env+" }>>")
		out, _ := Run(t, files.With(Files{"charts/web/values.yaml": "env: {LANG: C}"}).Write(t), "diff")
		return out
	}

	advice := withEnv("[{name: TZ, value: UTC}]")
	g.Expect(advice).To(ContainSubstring("replace each item {name: NAME, value: VALUE} with NAME: VALUE"))

	corrected := withEnv("{TZ: UTC}")
	g.Expect(Findings(corrected)).To(BeEmpty())
	g.Expect(corrected).To(MatchRegexp(`(?s)TZ.*UTC`))
}
