package cli_test

import "testing"

func TestAChartThatIsTakenByNameIsNamedAndNoMissingReference(t *testing.T) {
	const (
		release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: web, namespace: default}\nspec:\n  interval: 1h\n"
		source  = "---\napiVersion: source.toolkit.fluxcd.io/v1\nmetadata: {name: vendor, namespace: default}\n"
	)
	charts := tree{".git/config": "[remote \"origin\"]\nurl = https://git.example.com/fleet\n"}
	for name, text := range webChart() {
		charts["charts/"+name] = text
	}
	for name, c := range map[string]struct{ file, want string }{
		"a Git repository that is not available": {
			release + "  chart: {spec: {chart: deploy/web, sourceRef: {kind: GitRepository, name: vendor}}}\n" + source +
				"kind: GitRepository\nspec: {interval: 1h, url: 'https://git.example.com/vendor', ref: {tag: v2}}\n",
			`revision "v2" of git.example.com/vendor is not available locally`,
		},
		"an address with a variable": {
			release + "  chart: {spec: {chart: web, sourceRef: {kind: HelmRepository, name: vendor}}}\n" + source +
				"kind: HelmRepository\nspec: {interval: 1h, url: 'https://${host}/charts'}\n",
			"the chart or its source has a variable",
		},
	} {
		t.Run(name, func(t *testing.T) {
			files := charts.with(appsIn("prod", "postBuild: {substituteFrom: [{kind: Secret, name: settings}]}, ")).with(tree{"apps/web.yaml": c.file})
			files.expect(t, "validate . --charts charts", 0, "^note: chart web 1.0.0 was taken by its name, because "+c.want, "!ReferenceMissing")
		})
	}
}
