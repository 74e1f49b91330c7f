package changechecks_test

import (
	"fmt"
	"math/rand/v2"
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

// The law: a SealedSecret gets a finding exactly if the change gives it another label, which is what its controller decrypts with.
func TestSeededMovesOfSealedSecrets(t *testing.T) {
	cases := map[string]outcome{}
	for seed := range uint64(12) {
		random := rand.New(rand.NewPCG(seed, 0))
		pick := func(options ...string) string { return options[random.IntN(len(options))] }
		var metadata, labels [2]string
		scope := pick("strict", "namespace-wide", "cluster-wide")
		for i := range metadata {
			namespace, name := pick("web", "web", "default"), pick("login", "login", "account")
			scope = pick(scope, scope, scope, "strict")
			metadata[i] = name + ", namespace: " + namespace + annotations("sealedsecrets.bitnami.com/"+scope+": 'true'")
			labels[i] = map[string]string{"strict": namespace + "/" + name, "namespace-wide": namespace}[scope]
		}
		manifest := Object("bitnami.com/v1alpha1", "SealedSecret", "<<"+metadata[0]+"|"+metadata[1]+">>", "spec: {encryptedData: {a: "+strings.Repeat("Ag", 20)+"}}")
		c := outcome{files: []Files{fluxApps("", manifest), Synced(manifest, ""), Flux(manifest, "")}[seed%3]}
		if labels[0] != labels[1] {
			c.want = "warning ManifestInvalid"
		}
		cases[fmt.Sprint(seed, labels)] = c
	}
	expectOutcomes(t, cases)
}

func TestSOPSDecryptsAValueUnderOneKey(t *testing.T) {
	value := func(data string) string {
		return "'ENC[AES256_GCM,data:" + data + ",iv:" + strings.Repeat("A", 43) + "=,tag:" + strings.Repeat("A", 22) + "==,type:str]'"
	}
	of := func(name, data string) Files {
		return fluxApps("decryption: {provider: sops}", InWeb("Secret", name, "stringData: {"+data+"}\nsops: {mac: a, encrypted_regex: ^stringData$}"))
	}
	const warning = "warning ManifestInvalid"
	expectOutcomes(t, map[string]outcome{
		"key renamed":     {of("a", "<<user|login>>: "+value("YQ==")), warning, "stringData.login for stringData.user"},
		"value copied":    {of("a", "user: "+value("YQ==")+added(", login: "+value("YQ=="))), warning, ""},
		"encrypted again": {of("a", "<<user|login>>: "+value("<<YQ==|Yg==>>")), "", ""},
		"Secret renamed":  {of("<<a|b>>", "user: "+value("YQ==")), "", ""},
	})
}
