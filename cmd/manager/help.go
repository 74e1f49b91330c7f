package main

// environmentHelp documents the environment variables. --help prints it after the flags, so it uses their layout.
const environmentHelp = `
Environment variables:
  ENABLE_BRIDGE
    	register the GitLab kinds; only in a build with the tag bridge, and only where their CRDs are installed (default false)
  HELM_CHARTS
    	directory of charts, as archives or unpacked (default "/charts")
  ENABLE_DYNAMIC_CHART_PULL
    	pull other versions of GitLab's chart from a chart repository (default true)
  DYNAMIC_CHART_REPOSITORY
    	address of that repository (default "https://charts.gitlab.io/")
  DYNAMIC_CHART_ALLOW_HTTP
    	allow a repository without TLS (default false)
  DYNAMIC_CHART_KEYRING
    	file with the public keys that sign charts, binary or ASCII-armored; if it does not exist, keyring.gpg in HELM_CHARTS is used
  DYNAMIC_CHART_VERIFY
    	check the signatures of pulled charts (default true)
  DYNAMIC_CHART_CACHE_DIRECTORY
    	directory for pulled charts; empty: gitlab-operator-charts in the temporary directory
  DYNAMIC_CHART_CACHE_TTL
    	how long a pulled chart is kept after its last use; 0 keeps it (default 30m)
  SIPHON_TABLES_LAYOUTS
    	directory of OCI image layouts with the tables of Siphons; empty asks their registries
  GITLAB_MANAGER_SERVICE_ACCOUNT
    	ServiceAccount that the shared-secrets Job of a release runs as (default "gitlab-manager")
  POD_NAMESPACE
    	namespace that the manager runs in, if --namespace is not set (default "portcullis-system")
  GOMEMLIMIT
    	soft limit of the manager's own heap (default 320MiB)
  KUBECONFIG
    	kubeconfig for running outside a cluster, if --kubeconfig is not set
`
