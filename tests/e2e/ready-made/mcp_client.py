"""Connects the official Python client to the server that the arguments start.

It prints the protocol version and the tools. Then it calls a tool for each line of
standard input, and prints the result. `mcp-client.mjs` does the same for TypeScript.
"""

import asyncio
import json
import os
import sys

from mcp import Client, StdioServerParameters


def print_json(value: object) -> None:
    print(json.dumps(value), flush=True)


async def main(command: str, *args: str) -> None:
    server = StdioServerParameters(command=command, args=args, env=dict(os.environ))
    async with Client(server) as client:
        tools = [tool.name for tool in (await client.list_tools()).tools]
        print_json({"version": client.protocol_version, "tools": tools})
        while line := await asyncio.to_thread(sys.stdin.readline):
            call = json.loads(line)
            result = await client.call_tool(call["name"], call["arguments"])
            print_json(result.model_dump(mode="json", by_alias=True))


asyncio.run(main(*sys.argv[1:]))
