package cli_test

import "testing"

func TestAVariableThatAnotherClusterMaySetIsEscapedWithACaveat(t *testing.T) {
	files := appsIn("prod", "postBuild: {substitute: {x: z}}, ").with(tree{
		"apps/a.yaml": namedConfigMap("a") + "  namespace: default\ndata: {a: 'is ${role}'}\n",
	})
	files.expect(t, "validate .", 0, "to keep the text")
	files.with(appsIn("test", "postBuild: {substituteFrom: [{kind: Secret, name: outside}]}, ")).expect(t, "validate .", 0, "to keep the text, unless another Kustomization sets it")
}
