package compare

import "cmp"

// Certainty says how sure a predicted outcome is, such as a deletion, by naming the conditions that would prevent it.
// The zero value is certain.
type Certainty struct {
	// Unless is a fact outside the files that would prevent the outcome, such as "progressive syncs are enabled".
	// It turns a finding into a warning.
	Unless string
	// Race is an order of the controllers that would prevent the outcome, such as "the new chart arrives first".
	// Nothing ensures that order, so a finding stays an error.
	Race string
}

// CertainUnless returns a Certainty that depends on the first non-empty condition. It is certain if all are empty.
func CertainUnless(conditions ...string) Certainty {
	return Certainty{Unless: cmp.Or(conditions...)}
}

// Merge returns a copy of c in which each empty condition is taken from other.
func (c Certainty) Merge(other Certainty) Certainty {
	return Certainty{Unless: cmp.Or(c.Unless, other.Unless), Race: cmp.Or(c.Race, other.Race)}
}

// IsCertain reports whether no known condition prevents the outcome.
func (c Certainty) IsCertain() bool {
	return c.Unless == "" && c.Race == ""
}

// DependsOnCluster reports whether a fact outside the files may prevent the outcome.
func (c Certainty) DependsOnCluster() bool {
	return c.Unless != ""
}

// DependsOnlyOnOrder reports whether only the order of the controllers may prevent the outcome.
func (c Certainty) DependsOnlyOnOrder() bool {
	return c.Unless == "" && c.Race != ""
}

// Exceeds reports whether c is more certain than other. An outcome that depends only on the order of the controllers
// is more certain than an outcome that depends on the cluster.
func (c Certainty) Exceeds(other Certainty) bool {
	if c.IsCertain() {
		return !other.IsCertain()
	}
	return c.DependsOnlyOnOrder() && other.DependsOnCluster()
}
