package changes

import (
	"testing"

	. "github.com/onsi/gomega"
)

// sharedSettings has a ConfigMap in the folder settings, and an Application whose Deployment uses it.
func sharedSettings() Files {
	return Files{
		"root.yaml":         Application("root", "apps", prune),
		"apps/web.yaml":     Application("web", "web", prune),
		"web/all.yaml":      PodOf("Deployment", "web", "volumes: [{name: settings, configMap: {name: settings}}]"),
		"settings/all.yaml": InWeb("ConfigMap", "settings", ""),
	}
}

func TestRemovingAnAppOfAppsRemovesTheObjectsOfItsApplications(t *testing.T) {
	g := NewWithT(t)
	files := sharedSettings().With(Files{
		"apps/team.yaml":     "<<" + Application("team"+finalizer, "team", prune) + "|>>",
		"team/settings.yaml": Application("settings"+finalizer, "settings", prune),
	})

	out, code := Run(t, files.Write(t), "diff")

	g.Expect(code).To(BeZero(), out)
	g.Expect(out).To(ContainSubstring("removed ConfigMap web/settings"))
	g.Expect(Findings(out)).To(Equal("warning ReferenceMissing"), out)
}

func TestAnApplicationThatIsNotBuiltMayTakeOverTheObjectsOfARemovedOne(t *testing.T) {
	files := sharedSettings().With(Files{
		"apps/settings.yaml": Application("<<settings|shared>>", "settings<<|, plugin: {name: cue}>>", prune),
	})

	verdict{files: files, code: 2, has: "NotBuilt", lacks: "ReferenceMissing"}.check(t)
}
