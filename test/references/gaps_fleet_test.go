package references_test

import (
	"fmt"
	"math/rand/v2"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// This file generates the repositories of TestAnUnreadableInputHidesNoFindingSilently.

// app is a Kustomization of a cluster with the folder that it applies. Its name is that of its namespace.
type app struct{ cluster, name string }

func (a app) folder() string { return a.cluster + "/" + a.name }

func (a app) kustomizationFile() string { return "clusters/" + a.cluster + "/" + a.name + ".yaml" }

// randomFleet returns two clusters whose apps have one mistake each, and otherwise use each other correctly.
func randomFleet(random *rand.Rand) (files Files, apps []app, wantCodes map[app]string) {
	files, wantCodes = Files{}, map[app]string{}
	names := []string{"billing", "catalog", "delivery", "search"}

	for _, cluster := range []string{"prod", "staging"} {
		files["clusters/"+cluster+"/sync.yaml"] = FluxBootstrap(cluster)
		namespacesFile := "clusters/" + cluster + "/namespaces.yaml"
		for i := range 4 * len(names) { // They show that the files are meant to create all namespaces.
			files[namespacesFile] += Namespace(fmt.Sprint("team-", i))
		}

		for i, name := range names {
			a := app{cluster: cluster, name: name}
			choices := mistakes(name)
			chosen := choices[random.IntN(len(choices))]
			apps = append(apps, a)
			wantCodes[a] = chosen.wantCode

			claim := Claim{Name: "data", Namespace: name}.YAML()
			if chosen.wantCode == "DataLoss" {
				claim = Removed(claim)
			}

			// The apps form a ring: each provides a Secret to the next, and uses that of the previous one.
			next, previous := names[(i+1)%len(names)], names[(i+len(names)-1)%len(names)]
			ring := secret("from-"+name, next) + pod("user", name, "imagePullSecrets: [{name: from-"+previous+"}]")

			spec := "prune: true, " + Added(chosen.spec)
			files[a.kustomizationFile()] = Kustomization{Name: name, Path: "./" + a.folder(), Spec: spec}.YAML()
			files[namespacesFile] += Namespace(name)
			files[a.folder()+"/kustomization.yaml"] = "resources:\n- objects.yaml\n"
			files[a.folder()+"/objects.yaml"] = claim + ring + Added(chosen.objects)
			files["crds/"+name+"/crd.yaml"] = DiskCRD{Group: name + ".example.com"}.YAML()
		}
	}

	return files, apps, wantCodes
}

// mistake is what the new revision gets wrong in an app.
type mistake struct {
	wantCode string
	// spec has fields that are added to the app's Kustomization.
	spec string
	// objects are added to the app's folder.
	objects string
}

// mistakes returns the mistakes that the app with a name can have.
func mistakes(name string) []mistake {
	mounting := func(secretName string) string {
		return "volumes: [{name: v, secret: {secretName: " + secretName + "}}]"
	}

	frontend := Workload{Kind: "Deployment", Name: "front", Namespace: name, AppLabel: "front", Image: "a"}
	serviceOfOtherPods := Object{
		Kind:      "Service",
		Name:      "front-http",
		Namespace: name,
		Body:      "spec: {selector: {app: other}, ports: [{port: 80}]}",
	}
	disk := Object{APIVersion: name + ".example.com/v1", Kind: "Disk", Name: "first", Namespace: name, Body: "spec: {}"}
	applierOfDiskCRD := Kustomization{Name: name + "-crds", Path: "./crds/" + name, Spec: "prune: true"}
	missingDeployment := "{apiVersion: apps/v1, kind: Deployment, name: gone-" + name + ", namespace: " + name + "}"

	return []mistake{
		// A misspelt dependency.
		{wantCode: "DependencyMissing", spec: "dependsOn: [{name: flux-sytsem}]"},
		// A dependency that nothing defines.
		{wantCode: "DependencyMissing", spec: "dependsOn: [{name: before-" + name + "}]"},
		// A health check of a Deployment that nothing defines.
		{wantCode: "DependencyMissing", spec: "healthChecks: [" + missingDeployment + "]"},
		{
			wantCode: "ReferenceMissing",
			// The name of the Secret is misspelt.
			objects: pod("slip", name, mounting(name+"-lgoin")) + secret(name+"-login", name),
		},
		{
			wantCode: "ReferenceMissing",
			// The Secret is in another namespace.
			objects: pod("apart", name, mounting(name+"-token")) + secret(name+"-token", "default"),
		},
		{wantCode: "NamespaceMissing", objects: secret("lost", "lost-"+name)},
		{wantCode: "SelectorUnmatched", objects: frontend.YAML() + serviceOfOtherPods.YAML()},
		// A resource is applied together with the Kustomization that would install its CRD.
		{wantCode: "AppliedTooLate", objects: disk.YAML() + applierOfDiskCRD.YAML()},
		{wantCode: "DataLoss"}, // randomFleet removes the app's claim.
	}
}

// pod returns a Pod with further fields of its spec.
func pod(name, namespace, spec string) string {
	body := "spec: {containers: [{name: a, image: a}], " + spec + "}"
	return Object{Kind: "Pod", Name: name, Namespace: namespace, Body: body}.YAML()
}

// secret returns a Secret with one key.
func secret(name, namespace string) string {
	return Object{Kind: "Secret", Name: name, Namespace: namespace, Body: "data: {key: eA==}"}.YAML()
}
