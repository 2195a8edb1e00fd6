# The permissions that `dtest run --world kubernetes` needs. An administrator applies this file once.
# They are granted to the service account dtest/dtest and to the group `dtest`.
apiVersion: v1
kind: Namespace
metadata: { name: dtest }
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: dtest, namespace: dtest }
---
# Outside its own namespaces, dtest cannot read pods, logs or secrets.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: dtest }
rules:
  - apiGroups: ['']
    resources: [configmaps]
    resourceNames: [dtest-allowed]
    verbs: [get]
  - apiGroups: ['']
    resources: [namespaces]
    verbs: [create, list, delete]
  # A run binds dtest-run in its namespace.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [dtest-run]
    verbs: [bind]
  # For `dtest doctor`.
  - apiGroups: [storage.k8s.io]
    resources: [storageclasses]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: dtest }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: dtest }
subjects:
  - { kind: ServiceAccount, name: dtest, namespace: dtest }
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: dtest }
---
# Applies only within a run's namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: dtest-run }
rules:
  # Faults and logs.
  - apiGroups: ['']
    resources: [pods]
    verbs: [delete]
  - apiGroups: ['']
    resources: [pods/exec]
    verbs: [create, get]
  - apiGroups: ['']
    resources: [pods/eviction]
    verbs: [create]
  - apiGroups: ['']
    resources: [pods/log]
    verbs: [get]
  - apiGroups: ['']
    resources: [events]
    verbs: [list, watch]
  # The kinds that manifests commonly contain. Add any others of yours, and whatever your Roles grant.
  - apiGroups: ['']
    resources:
      [configmaps, endpoints, persistentvolumeclaims, pods, secrets, serviceaccounts, services]
    verbs: [create, get, list, watch, patch]
  - apiGroups: [apps]
    resources: [deployments, statefulsets]
    verbs: [create, get, list, watch, patch]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [create, get, patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [create, get, patch]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [create, get, patch]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings, roles]
    verbs: [create, get, patch]
---
# RBAC cannot restrict a permission to namespaces that do not exist yet, so an admission policy does.
# If you bind the ClusterRole `dtest` to other subjects, add them to the condition.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: dtest }
spec:
  matchConstraints:
    resourceRules:
      - apiGroups: ['', rbac.authorization.k8s.io]
        apiVersions: ['*']
        operations: [CREATE, DELETE]
        resources: [namespaces, rolebindings]
  matchConditions:
    - name: is-dtest
      expression: >-
        request.userInfo.username == 'system:serviceaccount:dtest:dtest' ||
        'dtest' in request.userInfo.groups
  validations:
    - expression: >-
        (request.resource.resource == 'namespaces' ? request.name : request.namespace)
        .matches('^dtest-[0-9a-f]{10}$')
      message: dtest may change only the namespaces of its runs
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: dtest }
spec: { policyName: dtest, validationActions: [Deny] }
