"""Uses the chat as a script with paramiko does. The arguments are the port, a known key and an unknown one."""
import sys

import paramiko

port, known, unknown = sys.argv[1:]


def connect(key):
    client = paramiko.SSHClient()
    client.set_missing_host_key_policy(paramiko.AutoAddPolicy())
    client.connect("127.0.0.1", int(port), "sam", key_filename=key, allow_agent=False, look_for_keys=False)
    return client


def run(client, command, text=""):
    stdin, stdout, stderr = client.exec_command(command)
    if text:
        stdin.write(text)
        stdin.close()
    return (stdout.read() + stderr.read()).decode(), stdout.channel.recv_exit_status()


with connect(known) as client:
    for _ in range(40):
        assert run(client, "help")[1] == 0
    assert run(client, "send '#ops' --markdown", "**done**")[1] == 0

with connect(unknown) as client:
    said, code = run(client, "send ops hello")
    assert code == 1 and "not signed in" in said, said
