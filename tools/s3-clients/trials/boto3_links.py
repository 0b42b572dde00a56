# The links and forms that boto3 signs by default, with Signature Version 2. The argument is the endpoint.
import sys

import boto3
import requests

s3 = boto3.client("s3", endpoint_url=sys.argv[1])
address = {"Bucket": "photos", "Key": "pets/Kätzchen + 100% & co~(1).jpg"}


def send(method, operation, params=None, **options):
    link = s3.generate_presigned_url(operation, {**address, **(params or {})})
    assert "AWSAccessKeyId=" in link
    response = requests.request(method, link, **options)
    assert response.ok, (operation, response.text)
    return response


send("PUT", "put_object", data=b"a dog")
described = {"ContentType": "image/png", "Metadata": {"owner": "a b"}}
send("PUT", "put_object", described, data=b"a cat", headers={"Content-Type": "image/png"})
disposition = 'attachment; filename="a & b.jpg"'
read = send("GET", "get_object", {"ResponseContentDisposition": disposition})
assert (read.content, read.headers["Content-Disposition"]) == (b"a cat", disposition)
assert send("HEAD", "head_object").headers["x-amz-meta-owner"] == "a b"

upload = {"UploadId": s3.create_multipart_upload(**address)["UploadId"]}
etag = send("PUT", "upload_part", {**upload, "PartNumber": 1}, data=b"a part").headers["ETag"]
s3.complete_multipart_upload(**address, **upload, MultipartUpload={"Parts": [{"PartNumber": 1, "ETag": etag}]})
assert send("GET", "get_object").content == b"a part"
send("DELETE", "delete_object")

form = s3.generate_presigned_post("photos", "forms/${filename}", Conditions=[["content-length-range", 1, 5]])
assert "AWSAccessKeyId" in form["fields"]
for content, status in (b"a cat", 204), (b"a tiger", 400):
    assert requests.post(form["url"], form["fields"], files={"file": ("cat.jpg", content)}).status_code == status
assert s3.get_object(Bucket="photos", Key="forms/cat.jpg")["Body"].read() == b"a cat"
print("passed: boto3")
