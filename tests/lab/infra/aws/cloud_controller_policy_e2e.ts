import { deepEqual } from "node:assert/strict";

/** The calls of cloud-provider-aws 1.36 to both APIs for load balancers (pkg/providers/v1). */
const calls = `AddTags ApplySecurityGroupsToLoadBalancer AttachLoadBalancerToSubnets
  ConfigureHealthCheck CreateListener CreateLoadBalancer CreateLoadBalancerListeners
  CreateLoadBalancerPolicy CreateTargetGroup DeleteListener DeleteLoadBalancer
  DeleteLoadBalancerListeners DeleteTargetGroup DeregisterInstancesFromLoadBalancer DeregisterTargets
  DescribeListeners DescribeLoadBalancerAttributes DescribeLoadBalancerPolicies DescribeLoadBalancers
  DescribeTargetGroupAttributes DescribeTargetGroups DescribeTargetHealth DetachLoadBalancerFromSubnets
  ModifyListener ModifyLoadBalancerAttributes ModifyTargetGroup ModifyTargetGroupAttributes
  RegisterInstancesWithLoadBalancer RegisterTargets SetLoadBalancerPoliciesForBackendServer
  SetLoadBalancerPoliciesOfListener SetSecurityGroups`.split(/\s+/);

const policy = await Deno.readTextFile(
  new URL("../../../../infra-providers/aws/iam_cloud_controller.tf", import.meta.url),
);

function actionsIn(text: string): string[] {
  return Array.from(text.matchAll(/"elasticloadbalancing:(\w+)"/g), ([, name = ""]) => name).sort();
}

Deno.test("the cloud controller may make exactly its calls for load balancers", () => {
  deepEqual(actionsIn(policy), calls.toSorted());
});

Deno.test("the cloud controller changes only load balancers with the cluster's tag", () => {
  const unlimited = policy.split(/\bSid\b/).filter((statement) =>
    !/Condition = local\.(has|brings)_tag/.test(statement)
  );
  deepEqual(actionsIn(unlimited.join()), calls.filter((call) => call.startsWith("Describe")));
});
