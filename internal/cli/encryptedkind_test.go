package cli_test

import (
	"maps"
	"path"
	"strings"
	"testing"
)

const encryptedKind = "apiVersion: " + ciphertext + "\nkind: " + ciphertext + "\nmetadata:\n  name: " + ciphertext +
	"\nsops:\n  mac: " + ciphertext + "\n  unencrypted_suffix: _unencrypted\n"

func TestAnEncryptedKindIsAGapIfFluxDecryptsIt(t *testing.T) {
	const decrypts, listed, gap = "decryption: {provider: sops}, ", "resources: [a.yaml, secret.yaml]", `^not checked: kind encrypted with SOPS \(1\): apps/secret.yaml`
	for name, c := range map[string]struct {
		fields, kustomization string
		code                  int
		want                  string
	}{
		"a resource":         {decrypts, listed, 2, gap},
		"a patch":            {decrypts, "resources: [a.yaml]\npatches: [{path: secret.yaml}]", 2, gap},
		"without decryption": {"", listed, 1, "error: .*set spec.decryption"},
		"suspended":          {"suspend: true, ", listed, 2, gap},
		"with a plain label": {decrypts, listed + "\nlabels: [{pairs: {a: b}}]", 1, "error: .*metadata.labels.a is a plain"},
		"with a namespace":   {decrypts, listed + "\nnamespace: default", 1, "error: .*kustomize build failed"},
	} {
		t.Run(name, func(t *testing.T) {
			appsIn("prod", c.fields).with(tree{
				"apps/kustomization.yaml": c.kustomization, "apps/a.yaml": namedConfigMap("a") + "  namespace: default\n", "apps/secret.yaml": encryptedKind,
			}).expect(t, "validate .", c.code, c.want, `!ENC\[`)
		})
	}
	tree{"apps/kustomization.yaml": "resources: [secret.yaml]", "apps/secret.yaml": encryptedKind}.expect(t, "validate .", 2, gap)
}

func TestAnEncryptedKindHidesNoDeletionBesideIt(t *testing.T) {
	files := tree{"old/apps/claim.yaml": "apiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data, namespace: db}\n" +
		"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n"}
	for name, text := range appsIn("prod", "decryption: {provider: sops}, ").with(tree{"apps/secret.yaml": encryptedKind}) {
		files["old/"+name], files["new/"+name] = text, text
	}
	files.expect(t, "validate --base old new", 1, "data.*DataLoss")
}

func TestEncryptedInputsFailABuildThatNothingDecrypts(t *testing.T) {
	const (
		decrypts      = "decryption: {provider: sops}, "
		metadata      = "sops_mac=" + ciphertext + "\nsops_version=3.9.1\n"
		envs          = "secretGenerator: [{name: login, namespace: default, envs: [a.env, b.env]}]"
		patch, old    = "patches: [{path: patch.yaml}]", "patchesStrategicMerge: [patch.yaml]"
		repeated, gap = "error: .*illegally repeats the key `sops_mac`", "not checked: kind encrypted"
		refused       = "patch.yaml:1:1: error: .*is not decrypted"
	)
	argo := func(source string) tree {
		return tree{"argo/a.yaml": "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: a, namespace: argocd}\nspec: {project: default, " +
			"destination: {name: in-cluster, namespace: default}, source: {repoURL: 'https://git.example.com/fleet.git', path: apps" + source + "}}\n"}
	}
	sidecar := tree{"install/values.yaml": "configs: {cmp: {plugins: {sops: {discover: {fileName: '*.env'}}}}}\n"}
	for name, c := range map[string]struct {
		applier       tree
		kustomization string
		code          int
		want          string
	}{
		"env files under Flux":         {appsIn("prod", ""), envs, 1, repeated},
		"env files that it decrypts":   {appsIn("prod", decrypts), envs, 0, "!sops_mac"},
		"env files under Argo CD":      {argo(""), envs, 1, repeated},
		"env files of a plugin":        {argo(", plugin: {name: sops}"), envs, 2, "!sops_mac"},
		"env files beside KSOPS":       {argo(""), envs + "\ngenerators: [ksops.yaml]", 2, "!sops_mac"},
		"env files and a sidecar":      {argo("").with(sidecar), envs, 0, "!sops_mac"},
		"env files without applier":    {tree{}, envs, 0, "!sops_mac"},
		"a patch under Flux":           {appsIn("prod", ""), patch, 1, refused + ".*spec.decryption"},
		"a patch while suspended":      {appsIn("prod", "suspend: true, "), patch, 2, gap},
		"a patch in the old field":     {appsIn("prod", decrypts), old, 1, refused + ".*list it under patches"},
		"a patch under Argo CD":        {argo(""), patch, 1, refused},
		"a patch without applier":      {tree{}, patch, 2, gap},
		"a patch of one that decrypts": {appsIn("prod", "").with(appsIn("test", decrypts)), patch, 1, gap},
	} {
		t.Run(name, func(t *testing.T) {
			c.applier.with(tree{
				"apps/kustomization.yaml": "resources: [a.yaml]\n" + c.kustomization, "apps/a.yaml": namedConfigMap("a") + "  namespace: default\n",
				"apps/a.env": "a=" + ciphertext + "\n" + metadata, "apps/b.env": "b=" + ciphertext + "\n" + metadata,
			}).with(inputsOf(c.kustomization)).expect(t, "validate .", c.code, c.want, `!ENC\[`)
		})
	}
}

// inputsOf returns the patch and the generator that a kustomization file names.
func inputsOf(kustomization string) tree {
	files := tree{"apps/patch.yaml": encryptedKind, "apps/ksops.yaml": "apiVersion: viaduct.ai/v1\nkind: ksops\nmetadata: {name: a}\n"}
	maps.DeleteFunc(files, func(name, _ string) bool { return !strings.Contains(kustomization, path.Base(name)) })
	return files
}

func TestAnEncryptedPatchMaySetTheValuesOfARelease(t *testing.T) {
	const values = "spec: {values: {password: '" + ciphertext + "'}}\n"
	const uncertain, certain = "warning: .*encrypted patch apps/a/patch.yaml", "error: .*RenderFailed"
	for name, c := range map[string]struct {
		patch, folder string
		code          int
		want          string
	}{
		"its values":          {values, "a", 2, uncertain},
		"another folder":      {values, "b", 1, certain},
		"a Secret":            {"stringData: {a: '" + ciphertext + "'}\n", "a", 1, certain},
		"no spec":             {"imagePullSecrets: [{name: '" + ciphertext + "'}]\n", "a", 1, certain},
		"another kind's spec": {"spec: {host: '" + ciphertext + "'}\n", "a", 1, certain},
	} {
		t.Run(name, func(t *testing.T) {
			files := webChart().with(appsIn("prod", "decryption: {provider: sops}, ")).with(tree{
				"web/templates/password.yaml": `# {{ required "a password is needed" .Values.password }}`,
				"apps/kustomization.yaml":     "resources: [a, b]", "apps/a/patch.yaml": encryptedKind + c.patch,
				"apps/a/kustomization.yaml": "resources: [all.yaml]\npatches: [{path: patch.yaml}]", "apps/b/kustomization.yaml": "resources: [all.yaml]",
				"apps/a/all.yaml": namedConfigMap("a") + "  namespace: default\n", "apps/b/all.yaml": namedConfigMap("b") + "  namespace: default\n",
			})
			files.with(tree{"apps/" + c.folder + "/all.yaml": webRelease("")}).expect(t, "validate .", c.code, c.want)
			unparsable := tree{"apps/" + c.folder + "/all.yaml": webRelease(""), "web/templates/password.yaml": "{{ nope }}"}
			files.with(unparsable).expect(t, "validate .", 1, certain)
		})
	}
}

func TestAnEncryptedKindInTheBaseIsReviewedByHand(t *testing.T) {
	files := tree{"old/apps/secret.yaml": encryptedKind}
	for name, text := range appsIn("prod", "decryption: {provider: sops}, ").with(tree{"apps/a.yaml": namedConfigMap("a") + "  namespace: default\n"}) {
		files["old/"+name], files["new/"+name] = text, text
	}
	files.expect(t, "validate --base old new", 2, "by hand and pass --allow-unchecked .NotCompared", "!encrypted_regex")
}

func TestAnEncryptedPatchSoftensNoLoss(t *testing.T) {
	files := tree{}
	for revision, persist := range map[string]string{"old/": "true", "new/": "false"} {
		for name, text := range webChart().with(appsIn("prod", "decryption: {provider: sops}, ")).with(tree{
			"web/templates/claim.yaml": "{{ if .Values.persist }}\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: data}\n" +
				"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}\n{{ end }}\n",
			"apps/kustomization.yaml": "resources: [all.yaml]\npatches: [{path: patch.yaml}]", "apps/all.yaml": webRelease("values: {persist: " + persist + "}"),
			"apps/patch.yaml": encryptedKind + "spec: {values: {token: '" + ciphertext + "'}}\n",
		}) {
			files[revision+name] = text
		}
	}
	files.expect(t, "validate --base old new", 1, "error: .*DataLoss")
}
