package lint

// Revisit returns a cluster that was checked with Options.Keep, with its APIServers. It is nil for any other.
func (r *Fleet) Revisit(name string) *Cluster {
	c := r.clusters[name]
	if c == nil || c.stage != checked || !r.options.Keep {
		return nil
	}
	return &c.Cluster
}
