package changes

import "testing"

func TestAllKindsThatWaitForOneReleaseAreOneFinding(t *testing.T) {
	disk, tape := Object("example.com/v1", "Disk", "one, namespace: web", "spec: {}"), Object("example.org/v1", "Disk", "two, namespace: web", "spec: {}")
	cluster := func(manifests string) Files {
		return ChartInCluster(CRD("example.com", "")+CRD("example.org", ""), "").With(Files{"apps/disks.yaml": manifests})
	}
	for name, v := range map[string]verdict{
		"both are added":     {cluster("<<|" + disk + tape + ">>"), 0, `so does the CRD of Disk.example.org.*AppliedTooLate`, `(?s)AppliedTooLate.*AppliedTooLate`},
		"a second one waits": {cluster(disk + "<<|" + tape + ">>"), 0, "", anyFinding},
	} {
		t.Run(name, v.check)
	}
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
