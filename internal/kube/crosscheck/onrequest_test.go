package crosscheck_test

import "testing"

// CloudNativePG creates the Secrets db-app and db-superuser for the Cluster "db" only with certain settings.
func TestMissingOperatorSecretNamesTheSettingThatWouldCreateIt(t *testing.T) {
	tests := []struct {
		name        string
		clusterSpec string
		usedSecret  string
		wantProblem string // A substring of the only problem, or empty for none.
	}{
		{
			name:       "accepts the app Secret by default",
			usedSecret: "db-app",
		},
		{
			name:        "reports the app Secret if initdb names another",
			clusterSpec: "bootstrap: {initdb: {secret: {name: own}}}",
			usedSecret:  "db-app",
			wantProblem: "only with spec.bootstrap.initdb.secret.name unset",
		},
		{
			name:        "reports the app Secret if recovery names another",
			clusterSpec: "bootstrap: {recovery: {secret: {name: own}}}",
			usedSecret:  "db-app",
			wantProblem: "only with spec.bootstrap.recovery.secret.name unset",
		},
		{
			name:        "accepts the app Secret if initdb names it",
			clusterSpec: "bootstrap: {initdb: {secret: {name: db-app}}}",
			usedSecret:  "db-app",
		},
		{
			name:        "reports the superuser Secret by default",
			usedSecret:  "db-superuser",
			wantProblem: "only with spec.enableSuperuserAccess: true",
		},
		{
			name:        "accepts the superuser Secret with superuser access",
			clusterSpec: "enableSuperuserAccess: true",
			usedSecret:  "db-superuser",
		},
		{
			name:        "reports the superuser Secret if the Cluster names another",
			clusterSpec: "enableSuperuserAccess: true, superuserSecret: {name: own}",
			usedSecret:  "db-superuser",
			wantProblem: "only with spec.superuserSecret.name unset",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			cluster := wholeCluster(t, []string{
				deploymentUsingSecret(tt.usedSecret),
				object("postgresql.cnpg.io/v1/Cluster", "db", "spec: {"+tt.clusterSpec+"}"),
				secret("own"),
			})

			expectProblem(t, findProblems(cluster), tt.wantProblem)
		})
	}
}
