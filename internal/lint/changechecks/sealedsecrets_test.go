package changechecks_test

import (
	"strings"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes"
)

func TestASealedSecretDecryptsInOnePlace(t *testing.T) {
	sealed := func(metadata, text string) string {
		return Object("bitnami.com/v1alpha1", "SealedSecret", metadata, "spec: {encryptedData: {password: "+strings.Repeat("Ag", 20)+text+"}}")
	}
	scope := func(name string) string { return annotations("sealedsecrets.bitnami.com/" + name + ": 'true'") }
	of := func(manifests string) Files { return fluxApps("", manifests) }
	const moved, renamed, warning = "login, namespace: <<web|default>>", "<<login|account>>, namespace: web", "warning ManifestInvalid"
	expectOutcomes(t, map[string]outcome{
		"another namespace":       {of(sealed(moved, "")), warning, `sealed for "web/login"`},
		"another name":            {of(sealed(renamed, "")), warning, `kubeseal, for "web/account"`},
		"a copy":                  {of(sealed("login, namespace: web", "") + added(sealed("login, namespace: default", ""))), warning, ""},
		"another scope":           {of(sealed("login, namespace: web"+added(scope("cluster-wide")), "")), warning, "scope cluster-wide"},
		"namespace-wide, moved":   {of(sealed(moved+scope("namespace-wide"), "")), warning, ""},
		"namespace-wide, renamed": {of(sealed(renamed+scope("namespace-wide"), "")), "", ""},
		"cluster-wide":            {of(sealed(moved+scope("cluster-wide"), "")), "", ""},
		"sealed again":            {of(sealed(moved, "<<a|b>>")), "", ""},
		"a label":                 {of(sealed("login, namespace: web"+added(", labels: {a: b}"), "")), "", ""},
	})
}
