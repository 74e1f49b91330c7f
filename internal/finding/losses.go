package finding

import "slices"

// IsLoss reports whether the finding predicts that a change loses data, strands it, or cuts all clients off.
//
// Nothing checks such a change again once it is merged. So the CLI keeps the error even if a fact that it cannot see
// may prevent the loss, and the user accepts each loss separately.
func (f Fault) IsLoss() bool {
	if f.Code == NotProvided {
		return f.Transition // GitLab loses its trusted certificate.
	}

	return slices.Contains([]Code{
		DataLoss,
		DataFormatChanged,
		DataDetached,
		ServerRemoved,
		RouteRemoved,
		GitLabRemoved,
		UpgradePathBroken,
		VersionDowngrade,
		DeletedByRename,
		DeletedByMove,
	}, f.Code)
}
