// Package v1alpha1 is version v1alpha1 of the group harbor.harbor-operator.io: the configuration of a Harbor registry as resources.
//
// What the definition can say about a field is a marker beside it. A resource with a remote object embeds OwnedSpec,
// SettingsSpec or HarborSpec: the fields they share are written once.
//
// +kubebuilder:object:generate=true
// +groupName=harbor.harbor-operator.io
package v1alpha1
