#!/usr/bin/env bash
# Creates the files and the objects that the printed commands name.
set -euo pipefail
data=$ROOT/test/envtest/manager/testdata/commands

commit() {
  git add "$@"
  git -c user.name=test -c user.email=test@example.com commit -qm change
}

# Files of a GitLab instance.
cp -R "$HELM_CHARTS" charts
cp -R "$ROOT/examples/shop/charts/shop" "$ROOT/examples/gitlab.yaml" "$ROOT/examples/helm/values.yaml" .
cp "$ROOT/config/samples/gitlabsecrets_v2alpha1.yaml" gitlabsecrets.yaml
mkdir -p policies registry old new overlays/prod apps/gitlab
cp "$ROOT"/config/samples/policies/replicas*.yaml policies
for folder in old new overlays/prod; do
  cp gitlab.yaml "$folder"
done
cat >apps/gitlab/gitlab.yaml <<END
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: gitlab, namespace: gitlab}
spec:
  interval: 10m
  chart: {spec: {chart: gitlab, version: 10.3.0, sourceRef: {kind: HelmRepository, name: gitlab}}}
  values:
$(sed 's/^/    /' values.yaml)
END
echo 'resources: [gitlab.yaml]' | tee overlays/prod/kustomization.yaml >apps/gitlab/kustomization.yaml
sed "s|https://harbor.example.com|$HARBOR_URL|" "$ROOT/config/samples/harbor/project.yaml" >registry/project.yaml
git init -qb main
commit values.yaml

# A Flux repository with one change.
cp -R "$ROOT/examples/shop" fleet
(
  cd fleet
  sed "s|url: .*|url: $DYNAMIC_CHART_REPOSITORY/fleet.git|" "$ROOT/examples/shop/clusters/prod/sync.yaml" |
    sed 's|clusters/prod|clusters/production|' >clusters/prod/sync.yaml
  mv clusters/prod clusters/production
  mkdir apps/production
  sed 's/^  name: shop/  name: other/' apps/shop.yaml >release.yaml
  mv apps/shop.yaml apps/production
  git init -qb main
  commit .
  git update-ref refs/remotes/origin/main HEAD
  echo '    replicas: 3' >>apps/production/shop.yaml
  commit .
)

# The objects are not in kubectl's default namespace, so that a command without -n fails.
kubectl create namespace gitlab
kubectl create -f "$data/crds.yaml"
kubectl wait --for=condition=Established -f "$data/crds.yaml"
kubectl -n gitlab create -f "$data/objects.yaml" -f gitlab.yaml
for file in gitlab.yaml gitlabsecrets.yaml; do
  kubectl patch --local -f "$file" --type merge -p '{"metadata":{"name":"web","namespace":"gitlab"}}' -o yaml | kubectl create -f -
done
kubectl -n gitlab patch gitlabcore gitlab web --subresource status --type merge -p '{"status": {"observedGeneration": 1, "version": "10.2.1", "conditions": [
  {"type": "Ready", "status": "True", "reason": "Ready", "message": "", "lastTransitionTime": "2026-01-01T00:00:00Z"}]}}'
kubectl -n gitlab get secrets -o yaml >secrets.yaml

# Helm knows the chart repository, and has the values of a release.
helm repo index "$HELM_CHARTS"
helm repo add gitlab "$DYNAMIC_CHART_REPOSITORY"
for namespace in default gitlab; do
  helm -n "$namespace" install gitlab ./shop -f values.yaml
done
