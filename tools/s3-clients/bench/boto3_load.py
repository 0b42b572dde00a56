# The operations of sdk.mjs, with boto3 on its defaults. The argument is the load as JSON, and so is the output.
import itertools
import json
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import boto3
import requests

RANGE_BYTES = 65_536
SLOW_BYTES = 200_000

load = json.loads(sys.argv[1])
bucket, path, folder, first, entries = (load.get(name) for name in ("bucket", "path", "folder", "first", "entries"))
verify = load.get("certFile", True)
body = Path(path).read_bytes()
s3 = boto3.client(
    "s3",
    endpoint_url=load["endpoint"],
    verify=verify,
    region_name="us-east-1",
    aws_access_key_id=load["accessKeyId"],
    aws_secret_access_key=load["secretAccessKey"],
)


def fresh(number):
    return {"Bucket": bucket, "Key": f"{folder}/{first + number}/photo.jpg"}


def stored(number):
    return fresh(number % load["stored"] - first)


def expect_length(found, wanted):
    assert len(found) == wanted, f"A response has {len(found)} bytes or entries instead of {wanted}"


def form(number):
    post = s3.generate_presigned_post(**fresh(number))
    requests.post(post["url"], post["fields"], files={"file": body}, verify=verify).raise_for_status()


class SlowBody:
    def __len__(self):
        return len(body)

    def __iter__(self):
        for at in range(0, len(body), SLOW_BYTES):
            time.sleep(0.1)
            yield body[at : at + SLOW_BYTES]


def slow(number):
    requests.put(s3.generate_presigned_url("put_object", fresh(number)), SlowBody(), verify=verify).raise_for_status()


def read_range(number):
    start = number * 1_000_003 % (len(body) - RANGE_BYTES)
    response = s3.get_object(**stored(number), Range=f"bytes={start}-{start + RANGE_BYTES - 1}")
    expect_length(response["Body"].read(), RANGE_BYTES)


def delete(number):
    objects = [{"Key": fresh(number * entries + at)["Key"]} for at in range(entries)]
    expect_length(s3.delete_objects(Bucket=bucket, Delete={"Objects": objects})["Deleted"], entries)


def folders(_):
    page = s3.list_objects_v2(Bucket=bucket, Prefix=f"{folder}/", Delimiter="/", MaxKeys=entries)
    expect_length(page["CommonPrefixes"], entries)


operation = {
    "put": lambda number: s3.put_object(**fresh(number), Body=body),
    "create": lambda number: s3.put_object(**fresh(number), Body=body, IfNoneMatch="*"),
    "stream": lambda number: s3.upload_file(path, **fresh(number)),
    "parts": lambda number: s3.upload_file(path, **fresh(number)),
    "form": form,
    "slow": slow,
    "get": lambda number: expect_length(s3.get_object(**stored(number))["Body"].read(), len(body)),
    "range": read_range,
    "head": lambda number: s3.head_object(**stored(number)),
    "copy": lambda number: s3.copy_object(**fresh(number), CopySource=stored(number)),
    "tag": lambda number: s3.put_object_tagging(
        **stored(number), Tagging={"TagSet": [{"Key": "album", "Value": str(first + number)}]}
    ),
    "acl": lambda number: [s3.put_object_acl(**stored(number), ACL=acl) for acl in ("public-read", "private")],
    "headers": lambda number: s3.copy_object(
        **stored(number), CopySource=stored(number), MetadataDirective="REPLACE", CacheControl=f"max-age={first + number}"
    ),
    "delete": delete,
    "folders": folders,
}[load["operation"]]
numbers = itertools.count()
start = time.monotonic()


def work(_):
    done = 0
    while time.monotonic() - start < load["seconds"] and (number := next(numbers)) < load["countMax"]:
        operation(number)
        done += 1
    return done


with ThreadPoolExecutor(load["atOnce"]) as pool:
    count = sum(pool.map(work, range(load["atOnce"])))
print(json.dumps({"requests": count, "seconds": time.monotonic() - start}))
