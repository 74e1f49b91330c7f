package changes

import "testing"

func TestAStagedUpgradeOfAnArgoCDThatIsInstalledByHand(t *testing.T) {
	const upgraded = "<<3.4.6|3.5.1>>"
	fleet := func(servers map[string]string) Files {
		files := Chart("{{ if semverCompare \"<4.0.0-0\" .Capabilities.HelmVersion.Version }}\n" + pgClaim() + "{{ end }}\n" + ConfigMap(""))
		for _, name := range []string{"prod", "stage"} {
			files["clusters/"+name+"/all.yaml"] = Application("root", "clusters/"+name, prune) + Application("web", "charts/web", prune)
		}
		for file, version := range servers {
			files[file] = Workload("Deployment", "argocd-repo-server, namespace: argocd", "repo", "quay.io/argoproj/argocd:v"+version, "")
		}
		return files
	}
	const guessed = `warning: .*web/pg is deleted.*unless the change upgrades the Argo CD of another cluster`
	for name, v := range map[string]verdict{
		"the first, by its folder": {fleet(map[string]string{"boot/prod/a.yaml": "3.4.6", "boot/stage/a.yaml": upgraded}), 1, `stage/all.yaml.*web/pg is deleted`, "prod"},
		"the last, by its file":    {fleet(map[string]string{"boot/prod.yaml": upgraded, "boot/stage.yaml": "3.5.1"}), 1, `prod/all.yaml.*web/pg is deleted`, "stage"},
		"the first of any":         {fleet(map[string]string{"a/a.yaml": "3.4.6", "b/a.yaml": upgraded}), 0, guessed, ""},
		"the second of any":        {fleet(map[string]string{"a/a.yaml": "3.4.6", "b/a.yaml": upgraded, "c/a.yaml": "3.5.1"}), 0, guessed, ""},
		"the last of any":          {fleet(map[string]string{"a/a.yaml": upgraded, "b/a.yaml": "3.5.1"}), 0, guessed, ""},
		"the only cluster":         {fleet(map[string]string{"a/a.yaml": "3.4.6", "b/a.yaml": upgraded}).With(Files{"clusters/stage/all.yaml": ""}), 1, `error: .*web/pg is deleted`, ""},
	} {
		t.Run(name, v.check)
	}
}
