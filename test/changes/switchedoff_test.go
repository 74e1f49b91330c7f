package changes_test

import (
	"testing"

	"github.com/portcullis-operator/portcullis/internal/cli"
	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// The application mail has an unknown field. That is only news where a cluster starts to get it, or its file is edited.
func TestTheOldFindingsOfAnApplicationAreNewOnlyWhereItIsSwitchedOn(t *testing.T) {
	mail := Object{Kind: "ConfigMap", Name: "mail", Body: "dta: {color: blue}"}.YAML()
	overlay := func(resources string) string { return "namespace: web\nresources: [namespace.yaml" + resources + "]\n" }
	fleet := func(inProd, inStaging string) Files {
		files := Files{
			"apps/mail/kustomization.yaml":    "resources: [mail.yaml]\n",
			"apps/mail/mail.yaml":             mail,
			"apps/prod/kustomization.yaml":    overlay(inProd),
			"apps/staging/kustomization.yaml": overlay(inStaging),
		}
		for _, cluster := range []string{"prod", "staging"} {
			files["clusters/"+cluster+"/flux-system/gotk-sync.yaml"] = FluxBootstrap(cluster)
			files["clusters/"+cluster+"/apps.yaml"] = pruningKustomization("apps", "./apps/"+cluster)
			files["apps/"+cluster+"/namespace.yaml"] = Namespace("web")
		}
		return files
	}
	const withMail = ", ../mail"
	invalidName := Object{Kind: "ConfigMap", Name: "Mail_Settings"}.YAML()

	RunCases(t, []Case{
		{
			Name:       "accepts an application that is taken out of its overlay",
			Files:      fleet(Removed(withMail), ""),
			WantOutput: "1 existing",
		},
		{
			Name:  "accepts a plain file that is taken out of its overlay",
			Files: fleet(Removed(", mail.yaml"), "").With(Files{"apps/prod/mail.yaml": mail}),
		},
		{
			Name: "accepts the removal of the Kustomization of an application",
			Files: fleet("", "").With(Files{
				"apps/mail/kustomization.yaml": "namespace: web\nresources: [mail.yaml]\n",
				"clusters/prod/mail.yaml":      Removed(pruningKustomization("mail", "./apps/mail")),
			}),
		},
		{
			Name:  "accepts switching off an application with an error",
			Files: fleet(Removed(withMail), "").With(Files{"apps/mail/mail.yaml": invalidName}),
		},
		{
			Name:         "warns of an application that is switched on",
			Files:        fleet(Added(withMail), ""),
			WantFindings: []string{"warning FieldUnknown"},
		},
		{
			Name:         "refuses an application with an error that is switched on",
			Files:        fleet(Added(withMail), "").With(Files{"apps/mail/mail.yaml": invalidName}),
			WantExitCode: cli.ExitFaults,
			WantFindings: []string{"error FieldInvalid"},
		},
		{
			Name:         "warns of an application that moves to another cluster",
			Files:        fleet(Removed(withMail), Added(withMail)),
			WantFindings: []string{"warning FieldUnknown"},
		},
		{
			Name:         "warns of an application that moves to an overlay which no known cluster applies",
			Files:        withoutPath(fleet(Removed(withMail), Added(withMail)), "clusters/staging"),
			WantFindings: []string{"warning FieldUnknown"},
		},
		{
			Name: "warns of a mistake that is added while the application is switched off",
			Files: fleet(Removed(withMail), "").With(Files{
				"apps/mail/mail.yaml": Changed(ConfigMap{Name: "mail"}.YAML(), mail),
			}),
			WantFindings: []string{"warning FieldUnknown"},
		},
	})
}
