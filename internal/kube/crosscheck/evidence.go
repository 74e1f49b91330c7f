package crosscheck

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/internal/kube/references"
)

// unresolvedReference is a reference to an object that no manifest certainly provides.
//
// That alone is no mistake, since a person, a Job or an operator may create the object. The methods of this type
// weigh such explanations against a match: an existing object that the author may have meant, such as the Secret
// "db-login" for a reference to "db-lgoin".
type unresolvedReference struct {
	cluster *Cluster
	// referrer is the object that contains the reference.
	referrer *node
	// target is the missing object, with the keys or port that it should have.
	target references.Need
}

// isLikelyMeant reports whether the author probably meant the match. A weaker match has to meet more conditions.
func (r unresolvedReference) isLikelyMeant(match references.Match) bool {
	source := r.cluster.byManifest[match.By]
	if source == nil || source == r.referrer {
		return false
	}

	switch match.Evidence {
	case references.OnRequest, references.Hash:
		return !r.matchesNamePattern()
	case references.OneLetter:
		return !r.isNameIntended(match) && (r.couldShare(match, source) || r.isUnused(match))
	case references.TwoLetters:
		return !r.matchesNamePattern() && !r.isNameIntended(match) && r.isAvailable(match)
	case references.OtherKind:
		return r.isWrongKind(match, source)
	case references.OtherNamespace:
		return r.isWrongNamespace(match, source)
	case references.Similar:
		if !r.isUnexplained() || r.cluster.externalKinds()[match.GroupKind] {
			return false
		}
		return r.isUnused(match) && r.hasRequiredContent(match)
	}

	return false
}

// couldShare reports whether the referrer could use a match that is already in use.
// Workloads have their own credentials, settings and claims: "mssql-auth" is no typo of another pod's "mysql-auth".
func (r unresolvedReference) couldShare(match references.Match, source *node) bool {
	if r.matchesNamePattern() {
		return false
	}

	switch match.Kind {
	case "PersistentVolumeClaim", "PersistentVolume":
		return false
	case "ConfigMap", "Secret":
		namesMatch := func(need references.Need) bool { return need.ID == match.ID }
		usedOnlyByOthers := r.cluster.isReferenced(match.ID) && !slices.ContainsFunc(r.referrer.needs, namesMatch)
		return !usedOnlyByOthers && source.isAppliedWith(r.referrer)
	}
	return true
}

// isWrongKind reports whether the reference confuses two kinds, like a secretRef with the name of a ConfigMap.
func (r unresolvedReference) isWrongKind(match references.Match, source *node) bool {
	isReachable := match.Namespace == "" || match.Namespace == r.referrer.id.Namespace
	isToken := source.valueAt("type") == "kubernetes.io/service-account-token"
	if !isReachable || isToken {
		return false
	}

	// An object outside the core API group, such as the target of an autoscaler, can have several users.
	isAvailable := match.Group != "" || r.isUnused(match)
	return isAvailable && r.isUnexplained()
}

// isWrongNamespace reports whether the reference was meant for the object of the same name in another namespace.
func (r unresolvedReference) isWrongNamespace(match references.Match, source *node) bool {
	// Istio reads the certificate of an Ingress in the namespace of its gateway.
	if r.target.Effect == references.NoCertificate && r.referrer.valueAt("spec", "ingressClassName") == "istio" {
		return false
	}

	appliedTogether := source.isAppliedWith(r.referrer)
	if !appliedTogether && !source.sharesClusterWith(r.referrer) {
		return false
	}

	setsNamespace := r.target.NamespacePath != nil
	mayCrossNamespaces := setsNamespace && (appliedTogether || match.Kind == "Service")
	isUsable := mayCrossNamespaces || r.isAvailable(match)
	return isUsable && r.isUnexplained()
}

// isNameIntended reports whether the missing name is known from elsewhere, and resembles the match only by chance.
func (r unresolvedReference) isNameIntended(match references.Match) bool {
	if r.isNamedByCreator() || r.hasDistinctOperatorPrefix(match) {
		return true
	}

	madeElsewhere := r.cluster.input.MadeElsewhere
	if madeElsewhere != nil && madeElsewhere(r.target.Kind, r.target.Name) {
		return true
	}
	return r.target.Kind == "StorageClass" && references.IsDistinctStorageClass(r.target.Name, match.Name)
}

// matchesNamePattern reports whether a controller may create the target, going by a pattern such as "db-*".
func (r unresolvedReference) matchesNamePattern() bool { return r.cluster.index.Has(r.target.ID) }

// isUnexplained reports whether neither the platform, nor a controller, nor a Job is likely to create the target.
func (r unresolvedReference) isUnexplained() bool {
	return !r.matchesNamePattern() && !references.ComesWithCluster(r.target.Kind) && !r.mayBeCreatedAtRunTime()
}

// mayExist reports whether the target may exist after all. Unrendered releases and other gaps are left to the caller.
func (r unresolvedReference) mayExist() bool {
	if !r.cluster.input.Complete || r.matchesNamePattern() {
		return true
	}
	return r.mayBeCreatedAtRunTime() && !r.wasDeclaredDespiteCreator()
}

func (r unresolvedReference) mayBeCreatedAtRunTime() bool {
	return r.isNamedByCreator() || r.isNamedAfterOperatorResource()
}

// wasDeclaredDespiteCreator reports whether the revision before the change had both the target and the Job or
// operator that seems to create it. In that case the Job or operator only uses the target.
func (r unresolvedReference) wasDeclaredDespiteCreator() bool {
	base := r.cluster.input.Before
	if base == nil {
		return false
	}

	inBase := unresolvedReference{cluster: base, referrer: r.referrer, target: r.target}
	if !inBase.mayBeCreatedAtRunTime() {
		return false
	}

	for _, old := range base.index.FindInNamespace(r.target.GroupKind, r.target.Namespace) {
		// An object without data may have been declared for the Job or operator to fill.
		if old.Itself && references.IsConfigMapOrSecret(old.Kind) && old.Keys == nil {
			continue
		}
		// Kustomize may have added a prefix, a suffix or a hash to the name.
		if strings.Contains(old.Name, r.target.Name) && !r.cluster.index.Has(old.ID) {
			return true
		}
	}
	return false
}

// mayResolveInActualNamespace reports whether an object of the right kind and name exists, and only a guessed
// namespace separates it from the reference.
func (r unresolvedReference) mayResolveInActualNamespace() bool {
	isTargetNamespaceAssumed := r.referrer.NamespaceAssumed && r.target.Namespace == r.referrer.id.Namespace

	for _, provided := range r.cluster.index.FindByName(r.target.Name) {
		source := r.cluster.byManifest[provided.By]
		if source == nil || provided.GroupKind != r.target.GroupKind {
			continue
		}
		if isTargetNamespaceAssumed || source.NamespaceAssumed {
			return true
		}
	}
	return false
}

// isNamedByCreator reports whether an object that may create the target contains its name,
// like a Job with the argument "--secret=db-tls".
func (r unresolvedReference) isNamedByCreator() bool {
	if r.target.Namespace == "" || r.target.Kind == "Gateway" {
		return false
	}

	createdNames := r.cluster.namespace(r.target.Namespace).possiblyCreatedNames()
	if createdNames[r.target.Name] {
		return true
	}

	// A script that creates a certificate stores its CA as "${name}-ca", as GitLab's script does.
	prefix, isCA := strings.CutSuffix(r.target.Name, "-tls-ca")
	return isCA && r.target.Kind == "Secret" && createdNames[prefix+"-tls"]
}

// isNamedAfterOperatorResource reports whether an unknown operator may derive the target's name from one of its
// custom resources, such as the Secret "db-auth" from the Database "db".
func (r unresolvedReference) isNamedAfterOperatorResource() bool {
	targetName := references.NewName(r.target.Name)

	return r.anyUnknownOperatorResource(func(resourceName string) bool {
		if hasPlaceholder(resourceName) {
			return true
		}

		name := references.NewName(resourceName)
		sharesAllWords := targetName.ContainsWordsOf(name) || name.ContainsWordsOf(targetName)
		return len(name.Words) > 0 && sharesAllWords
	})
}

// hasDistinctOperatorPrefix reports whether the name of an unknown operator's resource is a prefix of the target's
// name, but not of the match's name.
func (r unresolvedReference) hasDistinctOperatorPrefix(match references.Match) bool {
	return r.anyUnknownOperatorResource(func(resourceName string) bool {
		prefix := resourceName + "-"
		return strings.HasPrefix(r.target.Name+"-", prefix) && !strings.HasPrefix(match.Name+"-", prefix)
	})
}

// anyUnknownOperatorResource reports whether the target's namespace has a custom resource with a matching name,
// for which the created objects are unknown. The referrer itself does not count.
func (r unresolvedReference) anyUnknownOperatorResource(matches func(name string) bool) bool {
	for _, obj := range r.cluster.namespace(r.target.Namespace).operatorResources {
		if obj == r.referrer || r.cluster.input.Table.HasProviders(obj.id.GroupKind) {
			continue
		}
		if matches(obj.id.Name) {
			return true
		}
	}
	return false
}

// isAvailable reports whether the match is meant to be shared or has no user yet.
func (r unresolvedReference) isAvailable(match references.Match) bool {
	return references.IsShared(match.Kind) || r.isUnused(match)
}

// isUnused reports whether the match has no apparent user, which suggests that it was written for this reference.
func (r unresolvedReference) isUnused(match references.Match) bool {
	if r.cluster.isReferenced(match.ID) {
		return false
	}
	// Mentions of a Service do not count: clients name it in their settings whether or not a route leads to it.
	if match.Kind == "Service" {
		return true
	}

	createdByOperator := !match.Itself && references.MayMakeObjects(match.By.GroupVersionKind().GroupKind())
	autoDiscovered := references.IsConfigMapOrSecret(match.Kind) && references.IsAutoDiscovered(match.By)
	inHelmValues := slices.ContainsFunc(r.cluster.input.Gaps, func(gap *references.Gap) bool {
		return gap.MayCoverNamespace(match.Namespace) && gap.Mentions[match.Name]
	})
	if createdByOperator || autoDiscovered || inHelmValues {
		return false
	}

	usedNames := r.cluster.namespace(match.Namespace).possiblyUsedNames()
	return !usedNames[match.Name]
}

// hasRequiredContent reports whether the match may have the referenced keys or port, and is the right type of Secret.
func (r unresolvedReference) hasRequiredContent(match references.Match) bool {
	const pullSecretKey = ".dockerconfigjson"

	need := r.target
	switch {
	case need.Effect == references.NoCredentials:
		need.Keys = []references.Field{{Value: pullSecretKey}}
	case need.Effect == references.NoCertificate:
		need.Keys = []references.Field{{Value: "tls.crt"}}
	case len(need.Keys) == 0 && slices.Contains(match.Keys, pullSecretKey):
		// An image pull secret is unlikely to be meant for any other purpose.
		return false
	}

	providers := []references.Provided{match.Provided}
	return !need.IsPortMissing(providers) && len(need.MissingKeys(providers)) == 0
}

// findExternalKinds reports for ConfigMaps and for Secrets whether many of them are created outside the repository.
// A missing object is then normal, and a merely similar name is no evidence of a mistake.
func (c *Cluster) findExternalKinds() map[schema.GroupKind]bool {
	const (
		minMissing        = 4
		minMissingPercent = 20
	)

	total := map[schema.GroupKind]int{}
	missing := map[schema.GroupKind]int{}
	for id, required := range c.referenced {
		if !required || hasPlaceholder(id.Name+id.Namespace) || !references.IsConfigMapOrSecret(id.Kind) {
			continue
		}

		total[id.GroupKind]++
		if !c.index.Has(id) {
			missing[id.GroupKind]++
		}
	}

	isExternal := map[schema.GroupKind]bool{}
	for kind, count := range missing {
		isExternal[kind] = count >= minMissing && 100*count >= minMissingPercent*total[kind]
	}
	return isExternal
}
