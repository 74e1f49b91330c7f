package v1alpha1

import "cmp"

// HarborName returns the name of the object in Harbor.
func (o *Project) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *Registry) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *User) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *Label) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *Robot) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *ReplicationPolicy) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *WebhookPolicy) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }

// HarborName returns the name of the object in Harbor.
func (o *ScannerRegistration) HarborName() string { return cmp.Or(o.Spec.Name, o.Name) }
