package binding

import "k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

// Addresses lists the Services that the pods of a release connect to.
func Addresses(objects []*unstructured.Unstructured, namespace string) []Address {
	r := new(Files).newReader(objects, namespace)
	return r.findAddresses(r.findClients())
}
