package changechecks_test

import (
	"cmp"
	"fmt"
	"testing"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The claim stays, but the container no longer finds its files where it left them.
func TestAMountThatHidesExistingDataIsDataLoss(t *testing.T) {
	appWithMounts := func(list string) Files {
		return serverWithVolumes{Image: "app:1", Mounts: list}.Files()
	}
	database := func(image, mountPath string) Files {
		return serverWithVolumes{Image: image, Mounts: "{name: data, mountPath: " + mountPath + "}"}.Files()
	}

	RunCases(t, []Case{
		{
			Name:         "refuses a new subPath",
			Files:        appWithMounts("{name: data, mountPath: /data" + Added(", subPath: db") + "}"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "db.yaml:14:.*folder /db of claim data",
		},
		{
			Name:         "refuses a removed subPath",
			Files:        appWithMounts("{name: data, mountPath: /data" + Removed(", subPath: db") + "}"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "the data is in /db",
		},
		{
			Name:  "accepts a new subPath whose mount path follows it",
			Files: appWithMounts("{name: data, mountPath: /data" + Added("/db, subPath: db") + "}"),
		},
		{
			Name:         "refuses an emptyDir in place of the claim",
			Files:        appWithMounts("{name: " + Changed("data", "scratch") + ", mountPath: /data}"),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantMatch:    "db.yaml:14:.*emptyDir",
		},
		{
			Name: "refuses an emptyDir over a folder of the claim",
			Files: appWithMounts(
				"{name: data, mountPath: /data}" + Added(", {name: scratch, mountPath: /data/db}"),
			),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "Deployment web/db mounts an emptyDir or ephemeral volume at /data/db",
		},
		{
			Name:  "accepts an emptyDir over a cache folder",
			Files: appWithMounts("{name: data, mountPath: /data}" + Added(", {name: scratch, mountPath: /data/cache}")),
		},
		{
			Name:  "accepts an emptyDir beside the claim",
			Files: appWithMounts("{name: data, mountPath: /data}" + Added(", {name: scratch, mountPath: /database}")),
		},
		{
			Name: "reports only the deletion if an emptyDir replaces a removed claim",
			Files: serverWithVolumes{
				Image:      "app:1",
				Mounts:     "{name: data, mountPath: /data}",
				DataVolume: Changed("persistentVolumeClaim: {claimName: data}", "emptyDir: {}"),
			}.Files().With(Files{"apps/claim.yaml": Removed(dataClaim)}),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
		},
		{
			Name:         "refuses a claim that leaves PostgreSQL's data directory",
			Files:        database("postgres:16", Changed("/var/lib/postgresql/data", "/data")),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "empty database in /var/lib/postgresql/data",
		},
		{
			Name: "refuses a new PGDATA",
			Files: serverWithVolumes{
				Image:  "postgres:16",
				Env:    "{name: PGDATA, value: " + Changed("/data/a", "/data/b") + "}",
				Mounts: "{name: data, mountPath: /data}",
			}.Files(),
			WantExitCode: 1,
			WantFindings: []string{"error DataLoss"},
			WantOutput:   "its files are in folder /a of claim data",
		},
		{
			Name: "accepts a PGDATA that moves with its mount",
			Files: serverWithVolumes{
				Image:  "postgres:16",
				Env:    "{name: PGDATA, value: " + Changed("/data/a", "/srv/a") + "}",
				Mounts: "{name: data, mountPath: " + Changed("/data", "/srv") + "}",
			}.Files(),
		},
	})
}

// serverWithVolumes is a cluster with a claim, and a Deployment that has the volume data and the emptyDir scratch.
type serverWithVolumes struct {
	Image      string
	Env        string
	Mounts     string
	DataVolume string // Defaults to the claim.
	PodSpec    string
}

func (s serverWithVolumes) Files() Files {
	var env string
	if s.Env != "" {
		env = "env: [" + s.Env + "]"
	}
	dataVolume := cmp.Or(s.DataVolume, "persistentVolumeClaim: {claimName: data}")

	deployment := fmt.Sprintf(`---
apiVersion: apps/v1
kind: Deployment
metadata: {name: db, namespace: web}
spec:
  strategy: {type: Recreate}
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      containers:
        - name: db
          image: '%s'
          volumeMounts: [%s]
          %s
      volumes: [{name: data, %s}, {name: scratch, emptyDir: {}}]
      %s
`, s.Image, s.Mounts, env, dataVolume, s.PodSpec)

	return FluxCluster(Files{"apps/claim.yaml": dataClaim, "apps/db.yaml": deployment})
}
