"""Starts moto, a local server for the AWS API, and prints its URL.

moto lacks some things that infra-providers/aws needs. This file adds them.
"""

import logging
import signal
import time
from itertools import count
from unittest.mock import patch

from moto.core import DEFAULT_ACCOUNT_ID
from moto.ec2.models import ec2_backends, elastic_ip_addresses
from moto.ec2.models.instances import Instance
from moto.ec2.models.security_groups import SecurityGroupRule
from moto.ec2.responses.instances import InstanceResponse
from moto.moto_server.threaded_moto_server import ThreadedMotoServer
from moto.ssm.models import Parameter, ssm_backends

REGION = "eu-central-1"
ec2 = ec2_backends[DEFAULT_ACCOUNT_ID][REGION]
ssm = ssm_backends[DEFAULT_ACCOUNT_ID][REGION]


def add_ubuntu_image():
    """Publishes an image like Canonical does. moto only knows Amazon's."""
    name = "/aws/service/canonical/ubuntu/server/24.04/stable/current/amd64/hvm/ebs-gp3/ami-id"
    image = next(iter(ec2.amis))
    ssm._parameters[name].append(
        Parameter(DEFAULT_ACCOUNT_ID, name, image, "String", None, None, None, time.time(), 1, "text")
    )


def add_given_vpc():
    """Creates the VPC in examples/given-vpc.tfvars, and one without DNS names."""
    add_vpc("vpc-0without0names")
    vpc = add_vpc("vpc-0a1b2c3d4e5f60718")
    vpc.enable_dns_hostnames = True
    for index, letter in enumerate("abc"):
        with patch("moto.ec2.models.subnets.random_subnet_id", lambda: "subnet-0" + 16 * letter):
            ec2.create_subnet(vpc.id, f"172.20.{16 * index}.0/20", availability_zone=REGION + letter)


def add_vpc(vpc_id):
    with patch("moto.ec2.models.vpcs.random_vpc_id", lambda: vpc_id):
        return ec2.create_vpc("172.20.0.0/16")


def correct_answers():
    """Returns settings that moto accepts but forgets, so that a second plan changes nothing."""
    create = Instance.__init__

    def create_with_groups(self, *args, **kwargs):
        create(self, *args, **kwargs)
        self.security_groups = self.security_groups or list(self.nics[0].group_set)

    Instance.__init__ = create_with_groups
    Instance.private_dns_name_options = {"HostnameType": "ip-name"}
    SecurityGroupRule.description = property(
        lambda rule: (rule.ip_range or rule.source_group).get("Description")
    )
    # moto's own addresses are loopback addresses.
    numbers = count(1)
    elastic_ip_addresses.random_ip = lambda: f"198.51.100.{next(numbers)}"
    # AWS takes a missing disk size from the image.
    InstanceResponse._validate_block_device_mapping = staticmethod(
        lambda mapping: mapping["Ebs"].setdefault("VolumeSize", 8)
    )


add_ubuntu_image()
add_given_vpc()
correct_answers()
logging.getLogger("werkzeug").setLevel(logging.ERROR)
server = ThreadedMotoServer("127.0.0.1", 0, verbose=False)
server.start()
print("http://{}:{}".format(*server.get_host_and_port()), flush=True)
signal.pause()
