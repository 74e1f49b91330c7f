package changes

import (
	"regexp"
	"strings"
	"testing"
)

func TestAllKindsThatWaitForOneReleaseAreOneLine(t *testing.T) {
	var definitions, disks string
	for _, group := range []string{"a.example.com", "b.example.com", "c.example.com", "d.example.com"} {
		definitions, disks = definitions+CRD(group, ""), disks+Object(group+"/v1", "Disk", group+", namespace: web", "spec: {}")
	}
	files := ChartInCluster(definitions, "").With(Files{"apps/disks.yaml": "<<|" + disks + ">>"})
	t.Run("four", verdict{files, 0, `4 times.*AppliedTooLate`, `(?s)AppliedTooLate.*AppliedTooLate`}.check)
}

func TestAConflictNamesEveryObjectOfItsRelease(t *testing.T) {
	accounts := InWeb("ServiceAccount", "one", "") + InWeb("ServiceAccount", "two", "")
	files := ChartInCluster(accounts, "").With(Files{"apps/accounts.yaml": "<<|" + accounts + ">>"})
	t.Run("two", verdict{files, 0, `renders ServiceAccount web/one.*the same goes for ServiceAccount web/two`, ""}.check)
}

func TestANewServiceForAnUndeclaredPort(t *testing.T) {
	pod := Object("v1", "Pod", "web, namespace: web, labels: {app: web}", "spec: {containers: [{name: web, image: web, ports: [{containerPort: 8080}]}]}")
	service := func(port string) string {
		return InWeb("Service", "web", "spec: {selector: {app: web}, ports: [{port: "+port+"}]}")
	}
	for name, v := range map[string]verdict{
		"an unlike number": {bootstrapped(pod + "<<|" + service("3000") + ">>"), 0, `port 3000.*set targetPort to 8080`, ""},
		"the declared one": {bootstrapped(pod + "<<|" + service("8080") + ">>"), 0, "", anyFinding},
		"an old Service":   {bootstrapped(pod + service("3000") + "<<|" + InWeb("ConfigMap", "a", "") + ">>"), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestOneLineIsOneFindingWhateverItsIndexInOverlays(t *testing.T) {
	const first = "patches:\n- target: {kind: Pod}\n  patch: '- {op: add, path: /spec/containers/0, value: {name: proxy, image: proxy}}'\n"
	files := Files{
		"base/kustomization.yaml": "resources: [pod.yaml]\n", "a/kustomization.yaml": "resources: [../base]\n", "b/kustomization.yaml": "resources: [../base]\n" + first,
		"base/pod.yaml": InWeb("Pod", "web", "spec: {containers: [{name: web, image: web, securityContext: {runAsUser: 0, runAsNonRoot: true}}]}"),
	}
	if out := runOnNew(t, files, nil, "validate", "."); strings.Count(out, "[RunsAsRoot]") != 1 {
		t.Errorf("want one finding:\n%s", out)
	}
}

func TestApplicationsThatApplyThemselvesAreOneLine(t *testing.T) {
	files := Files{"root.yaml": Application("root", "apps, directory: {recurse: true}", "")}
	for _, name := range []string{"a", "b", "c", "d"} {
		files["apps/"+name+"/application.yaml"] = Application(name, "apps/"+name, "")
	}
	out := runOnNew(t, files, nil, "validate", ".")
	if Findings(out) != "warning OwnerConflict" || !strings.Contains(out, "its own manifest, and so does Application argocd/root") {
		t.Errorf("want one finding:\n%s", out)
	}
}

func TestTwoKindsThatWaitForOneReleaseAreOneLine(t *testing.T) {
	disks := Object("a.example.com/v1", "Disk", "a, namespace: web", "spec: {}") + Object("b.example.com/v1", "Disk", "b, namespace: web", "spec: {}")
	files := ChartInCluster(CRD("a.example.com", "")+CRD("b.example.com", ""), "").With(Files{"apps/disks.yaml": "<<|" + disks + ">>"})
	t.Run("two", verdict{files, 0, `2 times.*AppliedTooLate`, `(?s)AppliedTooLate.*AppliedTooLate`}.check)
}

func TestARootChartWithoutDefaultsIsOneLine(t *testing.T) {
	ingress := Object("networking.k8s.io/v1", "Ingress", "web", "spec: {rules: [{host: '{{ .Values.a }}'}, {host: '{{ .Values.b }}'}]}")
	const source = "\nspec:\n  project: default\n  destination: {name: in-cluster, namespace: web}\n  source:\n    repoURL: https://git.example.com/fleet.git\n" +
		"    path: charts/web\n    helm:\n      valuesObject:\n        a: a.{{ .Values.domain }}\n        b: b.{{ .Values.domain }}"
	files := Chart(ingress).With(Files{
		"apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n", "apps/values.yaml": "# Terraform sets domain.\n",
		"apps/templates/web.yaml": Object("argoproj.io/v1alpha1", "Application", "web, namespace: argocd", source),
	})
	if out := runOnNew(t, files, nil, "validate", "."); Findings(out) != "warning RenderSkipped" {
		t.Errorf("want one line about the chart:\n%s", out)
	}
}

func TestABoundOutsideItsFormatIsRefusedFromKubernetes136(t *testing.T) {
	crd := CRD("example.com", "asn: {type: integer, format: int32, maximum: 4294967295}")
	files := Manifests(Files{"apps/all.yaml": crd + Object("example.com/v1", "Disk", "a, namespace: web", "spec: {asn: 64512}")})
	for version, want := range map[string]string{"1.35.0": "", "1.36.0": "error FieldInvalid", "": "warning FieldInvalid"} {
		args := []string{"validate", "."}
		if version != "" {
			args = append(args, "--kube-version", version)
		}
		if out := runOnNew(t, files, nil, args...); Findings(out) != want || want != "" && !strings.Contains(out, "spec.asn: cannot be set") {
			t.Errorf("Kubernetes %q: want %q:\n%s", version, want, out)
		}
	}
}

func TestOneMistakeInEveryItemOfAListIsOneLine(t *testing.T) {
	ports := "values:\n    ports:\n" + strings.Repeat("    - {port: PORT, name: pPORT, target: 1}\n", 4)
	for _, port := range []string{"1", "2", "3", "4"} {
		ports = strings.Replace(ports, "PORT", port, 2)
	}
	files := Flux(Object("v1", "Service", "web", "spec: {ports: {{ toJson .Values.ports }} }"), ports)
	if out := runOnNew(t, files, nil, "validate", "."); Findings(out) != "warning ObjectInvalid" || !strings.Contains(out, "4 times") {
		t.Errorf("want one line:\n%s", out)
	}
}

func TestANewClaimForOneNode(t *testing.T) {
	withClass := func(name, class string) string {
		return InWeb("PersistentVolumeClaim", name, "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}"+class+"}")
	}
	rolling := strings.Replace(PodOf("Deployment", "web, namespace: web", "volumes: [{name: a, persistentVolumeClaim: {claimName: data}}]"), "Recreate", "RollingUpdate", 1)
	beside := func(class string) Files {
		return Manifests(Files{"apps/all.yaml": withClass("other", class) + "<<|" + withClass("data", "") + rolling + ">>"})
	}
	for name, v := range map[string]verdict{
		"of unknown storage":   {beside(""), 0, "RolloutBlocked", ""},
		"beside another class": {beside(", storageClassName: fast"), 0, "RolloutBlocked", ""},
		"beside local claims":  {beside(", storageClassName: local-path"), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
}

func TestAFolderThatNothingAppliesIsOneLoss(t *testing.T) {
	t.Parallel()
	gone := func(objects string) string { return "<<" + objects + "|>>" }
	out, code := Run(t, Manifests(Files{
		"apps/all.yaml":        InWeb("ConfigMap", "a", "") + gone(Claim("used, namespace: web", "1Gi", "")),
		"clusters/typo/a.yaml": gone(CRD("a.example.com", "") + CRD("b.example.com", "")), "clusters/typo/b.yaml": gone(CRD("c.example.com", "")),
	}).Write(t), "validate")
	if code != 1 || strings.Count(out, "warning: ") != 1 || strings.Count(out, "error: ") != 1 || !strings.Contains(out, "c.example.com") {
		t.Errorf("want one warning that names all three, and the error, got exit code %d:\n%s", code, out)
	}
}

func TestTheCommentHasAChangedTagOnce(t *testing.T) {
	t.Parallel()
	workloads := make([]string, 0, 4)
	for _, name := range []string{"web", "worker", "cron"} {
		workloads = append(workloads, Workload("Deployment", name, name, name+":{{ .Values.tag }}", ""))
	}
	workloads = append(workloads, ConfigMap("release: 'shop@{{ .Values.tag }}', mode: {{ .Values.mode }}"))
	dir := Flux(strings.Join(workloads, ""), "values: {tag: <<a1b2c3d|e4f5a6b>>, mode: <<slow|fast>>}").Write(t)
	out, _ := Run(t, dir, "diff", "-o", "markdown")
	if strings.Count(out, "a1b2c3d") != 1 || strings.Count(out, "e4f5a6b") != 1 {
		t.Errorf("want each tag once:\n%s", out)
	}
	for _, want := range []string{"Deployment web/worker", "data.release", "+ fast"} {
		if !strings.Contains(out, want) {
			t.Errorf("want %q:\n%s", want, out)
		}
	}
}

func TestAdviceToMergeNamesTheIgnoreThatLetsTheCheckPass(t *testing.T) {
	t.Parallel()
	service := func(comment string) string {
		return Manifests(Files{"apps/all.yaml": InWeb("Service", "web", "spec:\n  ports: [{port: 80}]\n  clusterIP: <<10.96.0.9|None"+comment+">>")}).Write(t)
	}
	out, code := Run(t, service(""), "validate")
	advice := regexp.MustCompile(`to the reported line: (# portcullis:ignore .*?); \(2\) merge`).FindStringSubmatch(out)
	if code != 1 || advice == nil {
		t.Fatalf("want an error with its ignore, got exit code %d:\n%s", code, out)
	}
	if out, code := Run(t, service(" "+advice[1]), "validate"); code != 0 {
		t.Errorf("the ignore gives exit code %d:\n%s", code, out)
	}
}
