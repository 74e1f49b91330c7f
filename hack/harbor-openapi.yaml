# A reference, not an input of any generator. test/envtest/harbor/openapi_test.go fails when the operator or the importer
# sends a request that is not described here, and when an operation here is never sent.
openapi: 3.0.3
info:
  title: The part of Harbor's API that Portcullis uses
  version: "2.16"
  description: |
    Only the calls and fields that Portcullis uses, with the behaviour that its code relies on. "2.16" is a development build of Harbor.

    - An error is {"errors": [{"code", "message"}]}. The status is reliable and the code is not. A 404 in another form is not Harbor's.
    - Every response sets a cookie, and a write that returns it needs a CSRF token. Keep no cookies.
    - One wrong password locks that username for 1.5 seconds. Some lists answer it with 200 and the public entries.
    - page_size is at most 100. q is URL-decoded twice, and a filter on an unknown key matches everything.
    - Responses omit most fields that are false, zero or empty.
    - Ids are database sequences, so they are reused after a restore.
servers:
  - url: https://harbor.example.com/api/v2.0
security:
  - basic: []
paths:
  /ping:
    get:
      description: Checks that Harbor answers. Needs no login.
      responses: {"200": {description: OK, content: {text/plain: {schema: {type: string}}}}}
  /systeminfo:
    get:
      description: Gives the registry host for a pull Secret, and the address by which a Registry stands for this Harbor.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SystemInfo"}}}}}
  /users/current:
    get:
      description: Gives the user_id that owns the projects which the account creates. A robot account gets 412, and its projects belong to admin.
      responses: {"200": {description: OK, content: {application/json: {schema: {type: object}}}}}
  /users/current/permissions:
    get:
      description: Checks a login. Unlike /users/current, it works for robot accounts.
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {type: object}}}}}}
  /configurations:
    get:
      description: Maps each setting to its value and whether it is editable. LDAP and OIDC secrets are absent; uaa_client_secret is not.
      responses: {"200": {description: OK, content: {application/json: {schema: {type: object}}}}}
    put:
      description: Sets the named settings. An unknown name is ignored. Works in read-only mode, and not for robot accounts.
      requestBody: {content: {application/json: {schema: {type: object}}}}
      responses: {"200": {description: OK}}
  /projects:
    get:
      description: Lists the visible projects. With a wrong password it lists the public ones.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Project"}}}}}}
    head:
      description: Tells any logged-in account whether a project exists.
      parameters:
        - {name: project_name, in: query, schema: {type: string}}
      responses: {"200": {description: OK}}
    post:
      description: Ignores cve_allowlist. A proxy cache gets a seven-day retention policy at once.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Project"}}}}
      responses: {"201": {description: Location ends in the id}}
  /projects/{project}:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: A name of digits needs X-Is-Resource-Name. For a missing project, all but administrators get 403.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Project"}}}}}
    put:
      description: Merges metadata and replaces cve_allowlist. Ignores every other field.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Project"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Answers 412 while the project has repositories. Its quota and retention policy go with it.
      responses: {"200": {description: OK}}
  /projects/{project}/repositories:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: Names include the project.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {type: object}}}}}}
  /projects/{project}/repositories/{repository}/artifacts:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
      - {name: repository, in: path, required: true, schema: {type: string}}
    get:
      description: Lists what a retention run considers. The repository is named without its project and URL-encoded twice.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: with_accessory, in: query, schema: {type: boolean}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {type: object}}}}}}
  /projects/{project}/repositories/{repository}/artifacts/{digest}:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
      - {name: repository, in: path, required: true, schema: {type: string}}
      - {name: digest, in: path, required: true, schema: {type: string}}
    get:
      description: Gives the tags of a signature or the children of an untagged index within another, which no list has.
      responses: {"200": {description: OK, content: {application/json: {schema: {type: object}}}}}
  /projects/{project}/metadatas/retention_id:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    delete:
      description: Removes the id of a deleted retention policy. A policy that still exists would keep running.
      responses: {"200": {description: OK}}
  /projects/{project}/scanner:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: Gives the chosen scanner, or else the default one.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Scanner"}}}}}
    put:
      description: Chooses a scanner. The choice cannot be removed.
      requestBody: {content: {application/json: {schema: {type: object, properties: {uuid: {type: string}}}}}}
      responses: {"200": {description: OK}}
  /projects/{project}/scanner/candidates:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: Lists the scanners, also for a project admin.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {type: object}}}}}}
  /projects/{project}/members:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: Lists users (entity_type u) and groups (g).
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Member"}}}}}}
    post:
      description: Roles are 1 admin, 2 developer, 3 guest, 4 maintainer, 5 limited guest. An unknown username is 404.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Member"}}}}
      responses: {"201": {description: Location ends in the id}}
  /projects/{project}/members/{id}:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a membership.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Member"}}}}}
    put:
      description: Changes the role. Answers 200 for an unknown id too, so read first.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Member"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Answers 200 for an unknown id too.
      responses: {"200": {description: OK}}
  /projects/{project}/immutabletagrules:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: The only way to read a rule.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/ImmutableRule"}}}}}}
    post:
      description: Ignores disabled. Before 2.13.6, 2.14.5 and 2.15.3, only the first selector of each list is evaluated.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/ImmutableRule"}}}}
      responses: {"201": {description: Location ends in the id}}
  /projects/{project}/immutabletagrules/{id}:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
      - {name: id, in: path, required: true, schema: {type: string}}
    put:
      description: Needs the id in the body. A request that changes disabled changes nothing else.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/ImmutableRule"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Deletes a rule.
      responses: {"200": {description: OK}}
  /projects/{project}/webhook/policies:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
    get:
      description: Shows auth_header in clear.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Webhook"}}}}}}
    post:
      description: An absent enabled means false.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}}
      responses: {"201": {description: Location ends in the id}}
  /projects/{project}/webhook/policies/{id}:
    parameters:
      - {name: project, in: path, required: true, schema: {type: string}}
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a policy.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}}}
    put:
      description: Replaces the whole policy.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Webhook"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Deletes a policy.
      responses: {"200": {description: OK}}
  /quotas:
    get:
      description: A project that was created while quotas were off has none.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: reference, in: query, schema: {type: string}}
        - {name: reference_id, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Quota"}}}}}}
  /quotas/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a quota with the id of its project.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Quota"}}}}}
    put:
      description: Takes a positive number of bytes, or -1.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Quota"}}}}
      responses: {"200": {description: OK}}
  /labels:
    get:
      description: Needs scope, and project_id with scope p.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
        - {name: scope, in: query, schema: {type: string}}
        - {name: project_id, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Label"}}}}}}
    post:
      description: Does not check that the project exists.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Label"}}}}
      responses: {"201": {description: Location ends in the id}}
  /labels/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a label.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Label"}}}}}
    put:
      description: Clears absent fields. Ignores scope and project_id.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Label"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Deletes a label.
      responses: {"200": {description: OK}}
  /retentions:
    post:
      description: One per project. Rules are not validated. A Schedule trigger without the key cron crashes Harbor when the project is deleted.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Retention"}}}}
      responses: {"201": {description: Location ends in the id}}
  /retentions/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: The id is in the project's metadata.retention_id. A missing policy is 500.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Retention"}}}}}
    put:
      description: Replaces rules and trigger.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Retention"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: A missing policy is 400. Before 2.14, the project keeps its retention_id and can get no new policy.
      responses: {"200": {description: OK}}
  /retentions/{id}/executions:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Lists runs with their status. A missing policy is 400, "no such Retention policy".
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Execution"}}}}}}
    post:
      description: Starts a run. We always send dry_run true.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Execution"}}}}
      responses: {"201": {description: Location ends in the id}}
  /retentions/{id}/executions/{execution}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
      - {name: execution, in: path, required: true, schema: {type: string}}
    patch:
      description: Stops a run. A repository in which it has begun to delete is finished.
      requestBody: {content: {application/json: {schema: {type: object, properties: {action: {type: string}}}}}}
      responses: {"200": {description: OK}}
  /retentions/{id}/executions/{execution}/tasks:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
      - {name: execution, in: path, required: true, schema: {type: string}}
    get:
      description: One task per repository, with counts.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Task"}}}}}}
  /retentions/{id}/executions/{execution}/tasks/{task}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
      - {name: execution, in: path, required: true, schema: {type: string}}
      - {name: task, in: path, required: true, schema: {type: string}}
    get:
      description: The log of a task, with a table of what is retained and deleted.
      responses: {"200": {description: OK, content: {text/plain: {schema: {type: string}}}}}
  /robots:
    get:
      description: Lists system robots, unless q has Level=project and ProjectID. A name in q has no prefix.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Robot"}}}}}}
    post:
      description: Shows the token once. Ignores disable.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Robot"}}}}
      responses: {"201": {description: Location ends in the id, content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}}}
  /robots/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: The name carries robot_name_prefix, and PROJECT+ for a project robot.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Robot"}}}}}
    put:
      description: Needs the full name. An absent disable enables the account. The duration counts from creation.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Robot"}}}}
      responses: {"200": {description: OK}}
    patch:
      description: Revokes the token and returns a new one. Robot accounts may not call it.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}}
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Token"}}}}}
    delete:
      description: Deletes the account.
      responses: {"200": {description: OK}}
  /users:
    get:
      description: Leaves out the built-in admin.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/User"}}}}}}
    post:
      description: A taken username or email is 409.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}}
      responses: {"201": {description: Location ends in the id}}
  /users/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a user.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/User"}}}}}
    put:
      description: Needs email and realname.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Profile"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Deletes a user and frees the name.
      responses: {"200": {description: OK}}
  /users/{id}/password:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    put:
      description: The current password is 400.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Password"}}}}
      responses: {"200": {description: OK}}
  /users/{id}/sysadmin:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    put:
      description: Grants or revokes administration of Harbor.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/SysAdmin"}}}}
      responses: {"200": {description: OK}}
  /usergroups:
    get:
      description: Lists groups with their ids.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: group_name, in: query, schema: {type: string}}
        - {name: ldap_group_dn, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Group"}}}}}}
    post:
      description: Types are 1 LDAP, 2 HTTP, 3 OIDC. A name is unique across types.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}
      responses: {"201": {description: Location ends in the id}}
  /users/search:
    get:
      description: Finds people by a part of their name in exactly that case, and has only one page. Every account may ask.
      parameters:
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: username, in: query, schema: {type: string}}
      responses: {"200": {description: OK}}
  /ldap/groups/search:
    get:
      description: Shows a group with the DN as the directory spells it. A login stores that DN in lower case.
      parameters:
        - {name: groupdn, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Group"}}}}}}
  /usergroups/search:
    get:
      description: Finds groups by name for an account that may not list them. It has only one page.
      parameters:
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: groupname, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Group"}}}}}}
  /usergroups/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: The response has no id.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}}
  /registries:
    get:
      description: Masks access_secret.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Registry"}}}}}}
    post:
      description: Answers 400 unless Harbor can reach the registry and log in.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Registry"}}}}
      responses: {"201": {description: Location ends in the id}}
  /registries/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a registry.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Registry"}}}}}
    put:
      description: Keeps absent fields, except that a new url clears the secret. Checks the registry again.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/RegistryUpdate"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Answers 412 while a replication or proxy cache uses it.
      responses: {"200": {description: OK}}
  /replication/policies:
    get:
      description: The side that is this Harbor has id 0.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Replication"}}}}}}
    post:
      description: Exactly one side is another registry. An absent enabled means false.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Replication"}}}}
      responses: {"201": {description: Location ends in the id}}
  /replication/policies/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a policy.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Replication"}}}}}
    put:
      description: Replaces the whole policy. Reads deletion, not replicate_deletion.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Replication"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Deletes a policy.
      responses: {"200": {description: OK}}
  /scanners:
    get:
      description: Lists scanners. Their ids are UUIDs.
      parameters:
        - {name: page, in: query, schema: {type: integer}}
        - {name: page_size, in: query, schema: {type: integer}}
        - {name: q, in: query, schema: {type: string}}
      responses: {"200": {description: OK, content: {application/json: {schema: {type: array, items: {$ref: "#/components/schemas/Scanner"}}}}}}
    post:
      description: An adapter that does not answer is 500.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Scanner"}}}}
      responses: {"201": {description: Location ends in the id}}
  /scanners/{id}:
    parameters:
      - {name: id, in: path, required: true, schema: {type: string}}
    get:
      description: Reads a scanner.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Scanner"}}}}}
    put:
      description: Needs name and url. Disabling the default scanner is 500.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Scanner"}}}}
      responses: {"200": {description: OK}}
    patch:
      description: Makes it the default. A disabled scanner is 404.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/DefaultScanner"}}}}
      responses: {"200": {description: OK}}
    delete:
      description: Deletes a scanner.
      responses: {"200": {description: OK}}
  /system/CVEAllowlist:
    get:
      description: Any logged-in account may read it.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Allowlist"}}}}}
    put:
      description: Replaces the list and its expiry.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Allowlist"}}}}
      responses: {"200": {description: OK}}
  /system/gc/schedule:
    get:
      description: An empty body means no schedule. job_parameters is JSON in a string, without dry_run.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}}
    put:
      description: Creates or replaces the schedule; type None removes it.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}
      responses: {"200": {description: OK}}
  /system/purgeaudit/schedule:
    get:
      description: An empty body means no schedule.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}}
    put:
      description: Needs parameters, with type None too.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}
      responses: {"200": {description: OK}}
  /system/scanAll/schedule:
    get:
      description: Answers 412 while there is no scanner.
      responses: {"200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}}
    put:
      description: Creates or replaces the schedule.
      requestBody: {content: {application/json: {schema: {$ref: "#/components/schemas/Job"}}}}
      responses: {"200": {description: OK}}
components:
  securitySchemes:
    basic: {type: http, scheme: basic}
  schemas:
    Project:
      type: object
      properties:
        project_name: {type: string}
        name: {type: string}
        project_id: {type: integer}
        owner_id: {type: integer}
        registry_id: {type: integer}
        storage_limit: {type: integer}
        metadata: {type: object}
        cve_allowlist: {$ref: "#/components/schemas/Allowlist"}
    Allowlist:
      type: object
      properties:
        expires_at: {type: integer}
        items: {type: array, items: {$ref: "#/components/schemas/CVE"}}
    CVE:
      type: object
      properties:
        cve_id: {type: string}
    Quota:
      type: object
      properties:
        id: {type: integer}
        hard: {$ref: "#/components/schemas/Storage"}
        ref: {$ref: "#/components/schemas/Reference"}
    Storage:
      type: object
      properties:
        storage: {type: integer}
    Reference:
      type: object
      properties:
        id: {type: integer}
    Member:
      type: object
      properties:
        id: {type: integer}
        role_id: {type: integer}
        member_user: {$ref: "#/components/schemas/MemberUser"}
        member_group: {$ref: "#/components/schemas/Reference"}
        entity_type: {type: string}
        entity_name: {type: string}
        entity_id: {type: integer}
    MemberUser:
      type: object
      properties:
        username: {type: string}
    Label:
      type: object
      properties:
        id: {type: integer}
        name: {type: string}
        description: {type: string}
        color: {type: string}
        scope: {type: string}
        project_id: {type: integer}
    Robot:
      type: object
      properties:
        id: {type: integer}
        name: {type: string}
        description: {type: string}
        level: {type: string}
        disable: {type: boolean}
        editable: {type: boolean}
        duration: {type: integer}
        expires_at: {type: integer}
        creation_time: {type: string}
        update_time: {type: string, description: Changes with each update and each new token.}
        permissions: {type: array, items: {$ref: "#/components/schemas/Permission"}}
    Permission:
      type: object
      properties:
        kind: {type: string}
        namespace: {type: string}
        access: {type: array, items: {$ref: "#/components/schemas/Access"}}
    Access:
      type: object
      properties:
        resource: {type: string}
        action: {type: string}
        effect: {type: string}
    Token:
      type: object
      properties:
        secret: {type: string}
    User:
      type: object
      properties:
        user_id: {type: integer}
        username: {type: string}
        email: {type: string}
        realname: {type: string}
        comment: {type: string}
        password: {type: string}
        sysadmin_flag: {type: boolean}
    Profile:
      type: object
      properties:
        email: {type: string}
        realname: {type: string}
        comment: {type: string}
    Password:
      type: object
      properties:
        new_password: {type: string}
    SysAdmin:
      type: object
      properties:
        sysadmin_flag: {type: boolean}
    Group:
      type: object
      properties:
        id: {type: integer}
        group_name: {type: string}
        group_type: {type: integer}
        ldap_group_dn: {type: string}
    Registry:
      type: object
      properties:
        id: {type: integer}
        name: {type: string}
        description: {type: string}
        type: {type: string}
        url: {type: string}
        insecure: {type: boolean}
        ca_certificate: {type: string}
        credential: {$ref: "#/components/schemas/Credential"}
    Credential:
      type: object
      properties:
        type: {type: string}
        access_key: {type: string}
        access_secret: {type: string}
    RegistryUpdate:
      type: object
      properties:
        name: {type: string}
        description: {type: string}
        url: {type: string}
        insecure: {type: boolean}
        ca_certificate: {type: string}
        credential_type: {type: string}
        access_key: {type: string}
        access_secret: {type: string}
    Replication:
      type: object
      properties:
        id: {type: integer}
        creation_time: {type: string}
        name: {type: string}
        description: {type: string}
        src_registry: {$ref: "#/components/schemas/Reference"}
        dest_registry: {$ref: "#/components/schemas/Reference"}
        dest_namespace: {type: string}
        dest_namespace_replace_count: {type: integer}
        trigger: {$ref: "#/components/schemas/ReplicationTrigger"}
        filters: {type: array, items: {$ref: "#/components/schemas/Filter"}}
        deletion: {type: boolean}
        override: {type: boolean}
        enabled: {type: boolean}
        speed: {type: integer}
        copy_by_chunk: {type: boolean}
        single_active_replication: {type: boolean}
        adapter_options: {}
    ReplicationTrigger:
      type: object
      properties:
        type: {type: string}
        trigger_settings: {$ref: "#/components/schemas/Cron"}
    Cron:
      type: object
      properties:
        cron: {type: string}
    RetentionSettings:
      type: object
      properties:
        cron: {type: string}
        portcullis_owner: {type: string}
        portcullis_paused: {type: string}
        portcullis_revision: {type: integer}
        portcullis_saved: {type: string}
        portcullis_stopped: {type: string}
    Filter:
      type: object
      properties:
        type: {type: string}
        value: {}
        decoration: {type: string}
    Webhook:
      type: object
      properties:
        id: {type: integer}
        name: {type: string}
        description: {type: string}
        creation_time: {type: string, description: An update stores the one that it sends; an absent one erases it.}
        enabled: {type: boolean}
        event_types: {type: array, items: {type: string}}
        targets: {type: array, items: {$ref: "#/components/schemas/Target"}}
    Target:
      type: object
      properties:
        type: {type: string}
        address: {type: string}
        auth_header: {type: string}
        payload_format: {type: string}
        skip_cert_verify: {type: boolean}
    ImmutableRule:
      type: object
      properties:
        id: {type: integer}
        disabled: {type: boolean}
        action: {type: string}
        template: {type: string}
        tag_selectors: {type: array, items: {$ref: "#/components/schemas/Selector"}}
        scope_selectors: {$ref: "#/components/schemas/ScopeSelectors"}
    Selector:
      type: object
      properties:
        kind: {type: string}
        decoration: {type: string}
        pattern: {type: string}
        extras: {type: string}
    ScopeSelectors:
      type: object
      properties:
        repository: {type: array, items: {$ref: "#/components/schemas/Selector"}}
    Retention:
      type: object
      properties:
        algorithm: {type: string}
        rules: {type: array, items: {$ref: "#/components/schemas/RetentionRule"}}
        trigger: {$ref: "#/components/schemas/RetentionTrigger"}
        scope: {$ref: "#/components/schemas/Scope"}
    RetentionTrigger:
      type: object
      properties:
        kind: {type: string}
        settings: {$ref: "#/components/schemas/RetentionSettings"}
    Scope:
      type: object
      properties:
        level: {type: string}
        ref: {type: integer}
    RetentionRule:
      type: object
      properties:
        priority: {type: integer}
        disabled: {type: boolean}
        action: {type: string}
        template: {type: string}
        params: {type: object}
        tag_selectors: {type: array, items: {$ref: "#/components/schemas/Selector"}}
        scope_selectors: {$ref: "#/components/schemas/ScopeSelectors"}
    Execution:
      type: object
      properties:
        id: {type: integer}
        dry_run: {type: boolean}
        status: {type: string}
    Task:
      type: object
      properties:
        id: {type: integer}
        repository: {type: string}
        status: {type: string}
        total: {type: integer}
        retained: {type: integer}
    Scanner:
      type: object
      properties:
        uuid: {type: string}
        name: {type: string}
        description: {type: string}
        url: {type: string}
        auth: {type: string}
        access_credential: {type: string}
        skip_certVerify: {type: boolean}
        use_internal_addr: {type: boolean}
        disabled: {type: boolean}
        is_default: {type: boolean}
    DefaultScanner:
      type: object
      properties:
        is_default: {type: boolean}
    Job:
      type: object
      properties:
        schedule: {$ref: "#/components/schemas/Schedule"}
        parameters: {$ref: "#/components/schemas/JobParameters"}
        job_parameters: {type: string}
    Schedule:
      type: object
      properties:
        type: {type: string}
        cron: {type: string}
    JobParameters:
      type: object
      properties:
        dry_run: {type: boolean}
        delete_untagged: {type: boolean}
        delete_tag: {type: boolean}
        workers: {type: integer}
        audit_retention_hour: {type: integer}
        include_event_types: {type: string}
    SystemInfo:
      type: object
      properties:
        harbor_version: {type: string}
        registry_url: {type: string}
        external_url: {type: string}
