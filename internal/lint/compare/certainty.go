package compare

import "cmp"

// Certainty says how sure a predicted outcome is, such as a deletion, by naming the conditions that would prevent it.
// The zero value is certain.
type Certainty struct {
	// Unless is a fact outside the files that would prevent the outcome, such as "progressive syncs are enabled".
	// It turns a finding into a warning, but a loss stays an error.
	Unless string
	// Unlikely is true if the files suggest that Unless holds. Even a loss is then only a warning.
	Unlikely bool
	// Race is an order of the controllers that would prevent the outcome, such as "the new chart arrives first".
	// Nothing ensures that order, so a finding stays an error.
	Race string
}

// CertainUnless returns a Certainty that depends on the first non-empty condition. It is certain if all are empty.
func CertainUnless(conditions ...string) Certainty {
	return Certainty{Unless: cmp.Or(conditions...)}
}

// UnlikelyIf is CertainUnless for conditions that probably hold, such as "its PersistentVolume is retained".
func UnlikelyIf(conditions ...string) Certainty {
	condition := cmp.Or(conditions...)

	return Certainty{Unless: condition, Unlikely: condition != ""}
}

// Merge returns a copy of c in which each empty condition is taken from other. A condition that probably holds also
// replaces one that does not, because it decides the severity.
func (c Certainty) Merge(other Certainty) Certainty {
	if c.Unless == "" || (other.Unlikely && !c.Unlikely) {
		c.Unless = other.Unless
		c.Unlikely = other.Unlikely
	}
	c.Race = cmp.Or(c.Race, other.Race)

	return c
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
// is more certain than an outcome that depends on the cluster, and an unlikely outcome is the least certain.
func (c Certainty) Exceeds(other Certainty) bool {
	switch {
	case c.IsCertain():
		return !other.IsCertain()
	case c.DependsOnlyOnOrder():
		return other.DependsOnCluster()
	default:
		return !c.Unlikely && other.Unlikely
	}
}
