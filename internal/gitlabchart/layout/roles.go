package layout

import (
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Role holds the rights that a component needs in its namespace. The operator applies no RBAC, so the user grants them.
type Role struct {
	// Verbs are separated by commas, as kubectl takes them.
	Verbs    string
	Resource string
}

// SecretsJobRole returns the Role with which the shared-secrets Jobs create GitLab's Secrets.
func SecretsJobRole() Role {
	return Role{Verbs: "get,list,create,patch", Resource: "secrets"}
}

// OpenBaoRole returns the Role with which OpenBao's pods label themselves.
func OpenBaoRole() Role {
	return Role{Verbs: "get,patch", Resource: "pods"}
}

// IsSecretsJob reports whether an object is a Job that generates GitLab's Secrets or its self-signed certificate.
func IsSecretsJob(object *unstructured.Unstructured) bool {
	return object.GetKind() == "Job" && strings.Contains(object.GetName(), "shared-secrets")
}

// RoleOf returns the Role that a workload needs, if the user creates its ServiceAccount.
func RoleOf(workload *unstructured.Unstructured) (Role, bool) {
	switch {
	case IsSecretsJob(workload):
		return SecretsJobRole(), true
	case workload.GetKind() != "Job" && ComponentOf(workload) == OpenBao:
		return OpenBaoRole(), true
	default:
		return Role{}, false
	}
}

// AccountCommands returns the arguments of the kubectl commands that create a ServiceAccount with the Role.
func (r Role) AccountCommands(namespace, account string) []string {
	create := "-n " + namespace + " create "
	return []string{
		create + "serviceaccount " + account,
		create + "role " + account + " --verb=" + r.Verbs + " --resource=" + r.Resource,
		create + "rolebinding " + account + " --role=" + account + " --serviceaccount=" + namespace + ":" + account,
	}
}
