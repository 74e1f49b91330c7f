package references_test

import (
	"fmt"
	"math/rand/v2"

	. "github.com/portcullis-operator/portcullis/test/changes/fixture"
)

// part is a Kustomization of a cluster with the folder that it applies. Its name is that of its namespace.
type part struct{ cluster, name string }

func (p part) folder() string { return p.cluster + "/" + p.name }

func (p part) file() string { return "clusters/" + p.cluster + "/" + p.name + ".yaml" }

// randomFleet returns two clusters whose parts have one mistake each, and otherwise use each other correctly.
func randomFleet(random *rand.Rand) (files Files, parts []part, wantCodes map[part]string) {
	files, wantCodes = Files{}, map[part]string{}
	names := []string{"billing", "catalog", "delivery", "search"}

	for _, cluster := range []string{"prod", "staging"} {
		files["clusters/"+cluster+"/sync.yaml"] = FluxBootstrap(cluster)
		namespacesFile := "clusters/" + cluster + "/namespaces.yaml"
		for i := range 4 * len(names) { // They show that the files are meant to create all namespaces.
			files[namespacesFile] += Namespace(fmt.Sprint("team-", i))
		}

		for i, name := range names {
			p := part{cluster: cluster, name: name}
			choices := mistakes(name)
			chosen := choices[random.IntN(len(choices))]
			parts = append(parts, p)
			wantCodes[p] = chosen.wantCode

			claim := Claim{Name: "data", Namespace: name}.YAML()
			if chosen.wantCode == "DataLoss" {
				claim = Removed(claim)
			}

			// The parts form a ring: each provides a Secret to the next, and uses that of the previous one.
			next, previous := names[(i+1)%len(names)], names[(i+len(names)-1)%len(names)]
			ring := secret("from-"+name, next) + pod("user", name, "imagePullSecrets: [{name: from-"+previous+"}]")

			spec := "prune: true, " + Added(chosen.spec)
			files[p.file()] = Kustomization{Name: name, Path: "./" + p.folder(), Spec: spec}.YAML()
			files[namespacesFile] += Namespace(name)
			files[p.folder()+"/kustomization.yaml"] = "resources:\n- objects.yaml\n"
			files[p.folder()+"/objects.yaml"] = claim + ring + Added(chosen.objects)
			files["crds/"+name+"/crd.yaml"] = DiskCRD{Group: name + ".example.com"}.YAML()
		}
	}

	return files, parts, wantCodes
}

// mistake is what the new revision gets wrong in a part.
type mistake struct {
	wantCode string
	// spec has fields that are added to the part's Kustomization.
	spec string
	// objects are added to the part's folder.
	objects string
}

// mistakes returns the mistakes that the part with a name can have.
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
		{wantCode: "DependencyMissing", spec: "dependsOn: [{name: flux-sytsem}]"},
		{wantCode: "DependencyMissing", spec: "dependsOn: [{name: before-" + name + "}]"},
		{wantCode: "DependencyMissing", spec: "healthChecks: [" + missingDeployment + "]"},
		{
			wantCode: "ReferenceMissing",
			objects:  pod("slip", name, mounting(name+"-lgoin")) + secret(name+"-login", name),
		},
		{
			wantCode: "ReferenceMissing",
			objects:  pod("apart", name, mounting(name+"-token")) + secret(name+"-token", "default"),
		},
		{wantCode: "NamespaceMissing", objects: secret("lost", "lost-"+name)},
		{wantCode: "SelectorUnmatched", objects: frontend.YAML() + serviceOfOtherPods.YAML()},
		{wantCode: "AppliedTooLate", objects: disk.YAML() + applierOfDiskCRD.YAML()},
		{wantCode: "DataLoss"}, // randomFleet removes the part's claim.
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
