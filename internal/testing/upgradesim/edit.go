package upgradesim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
)

// A number stands for a set of chart values. The numbers 0 to 2 work, and these are faulty.
const (
	gitalyCrashes = iota + 3
	webserviceCrashes
	migrationsImageMissing
)

// Breaks reports whether the pods with a label app never start with the values of a number.
func Breaks(values int, app string) bool {
	switch values {
	case gitalyCrashes:
		return app == "gitaly"
	case webserviceCrashes:
		return app == "webservice"
	case migrationsImageMissing:
		return app == "migrations"
	}
	return false
}

// valuesFormat puts the number into the variable NUMBER, and for Gitaly, which gets no variables, into its request of
// CPU.
const valuesFormat = `{
  "shared-secrets": {"enabled": false},
  "prometheus": {"install": false},
  %[4]s
  "global": {
    "extraEnv": {"NUMBER": "%[1]d"},
    %[5]s
    "ingress": {"enabled": true, "configureCertmanager": false, "tls": {"secretName": "tls"}}
  },
  "gitlab": {
    "gitaly": {"persistence": {"enabled": false}, "resources": {"requests": {"cpu": "1%[1]dm"}}},
    "migrations": {"backoffLimit": 0, "ttlSecondsAfterFinished": 86400},
    "toolbox": {"backups": {"objectStorage": {"config": {"secret": "storage", "key": "connection"}}}}
  },
  "registry": {
    "enabled": %[2]t,
    "storage": {"secret": "storage", "key": "connection"},
    "database": {"enabled": true, "migrations": {"backoffLimit": 0}}
  },
  "extraResources": [%[3]s]
}`

const hookManifest = `{
  "apiVersion": "batch/v1",
  "kind": "Job",
  "metadata": {
    "name": "instance-hook",
    "labels": {"app": "hook"},
    "annotations": {"helm.sh/hook": "pre-install,pre-upgrade"}
  },
  "spec": {
    "backoffLimit": 0,
    "template": {
      "spec": {"restartPolicy": "Never", "containers": [{"name": "hook", "image": "registry.example.com/hook:1"}]}
    }
  }
}`

// values returns the chart values that a number stands for. It turns off the servers that chart 9 bundles.
func (h History) values(n int) *v2alpha1.Chart {
	var hook, noServers, noMinIO string
	if majorOf(h.Charts[0]) == "9" {
		noServers = `"postgresql": {"install": false}, "redis": {"install": false},`
		noMinIO = `"minio": {"enabled": false},`
	}
	if h.Hook {
		hook = hookManifest
	}

	raw := fmt.Appendf(nil, valuesFormat, n, h.RegistryJob, hook, noServers, noMinIO)
	return &v2alpha1.Chart{Values: &apiextensionsv1.JSON{Raw: raw}}
}

// Install writes the spec that the history begins with.
func (h History) Install(core *v2alpha1.GitLabCore) {
	core.Spec.Version = v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: h.Charts[0]}
	core.Spec.Upgrade = &v2alpha1.Upgrade{}
	core.Spec.Chart = h.values(0)
}

// Edit makes the change of an event to a resource, and reports whether the event is one.
func (h History) Edit(core *v2alpha1.GitLabCore, e Event) bool {
	switch e.Kind {
	case Ask:
		core.Spec.Version = e.version()
	case SetValues:
		core.Spec.Chart = h.values(e.N)
	case AskWithValues:
		core.Spec.Version = e.version()
		core.Spec.Chart = h.values(e.N)
	case Toggle:
		toggle(&core.Spec, e.Text)
	case Annotate:
		metav1.SetMetaDataAnnotation(&core.ObjectMeta, e.Key, e.Text)
	default:
		return false
	}
	return true
}

// Released returns the charts that are available after an event. A person who writes a version provides its chart.
func (e Event) Released(before []string) []string {
	asks := e.Kind == Ask || e.Kind == AskWithValues
	provides := e.Kind == Release || asks && e.Key == ""
	if !provides || slices.Contains(before, e.Text) {
		return before
	}
	return append(slices.Clone(before), e.Text)
}

// version returns the spec.version that an event writes.
func (e Event) version() v2alpha1.VersionSpec {
	switch kind := v2alpha1.VersionType(e.Key); kind {
	case "":
		return v2alpha1.VersionSpec{Type: v2alpha1.VersionStatic, Version: e.Text}
	case v2alpha1.VersionPatch:
		return v2alpha1.VersionSpec{Type: kind, Minor: minorOf(e.Text)}
	default:
		major, _ := strconv.Atoi(majorOf(e.Text))
		return v2alpha1.VersionSpec{Type: kind, Major: int32(major)}
	}
}

// majorOf returns "10" for "10.4.1".
func majorOf(chart string) string {
	major, _, _ := strings.Cut(chart, ".")
	return major
}

// minorOf returns "10.4" for "10.4.1".
func minorOf(chart string) string { return chart[:strings.LastIndex(chart, ".")] }

// toggle switches a setting of the spec on or off.
func toggle(spec *v2alpha1.GitLabCoreSpec, setting string) {
	upgrade := spec.Upgrade
	switch setting {
	case "suspend":
		spec.Suspend = !spec.Suspend
	case "approval":
		upgrade.RequireApproval = !upgrade.RequireApproval
	case "skipPreflight":
		upgrade.SkipPreflight = !upgrade.SkipPreflight
	case "skipBatched":
		upgrade.SkipBatchedMigrationCheck = !upgrade.SkipBatchedMigrationCheck
	case "keptAhead":
		upgrade.ExternalGitalyKeptAhead = !upgrade.ExternalGitalyKeptAhead
	case "backup":
		upgrade.Backup = &v2alpha1.BackupBeforeUpgrade{Enabled: upgrade.Backup == nil || !upgrade.Backup.Enabled}
	case "window":
		if upgrade.Window != nil {
			upgrade.Window = nil
		} else {
			upgrade.Window = &v2alpha1.MaintenanceWindow{Schedule: "0 1 * * *", Duration: "8h"}
		}
	}
}
