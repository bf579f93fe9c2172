# the official MCP clients for TypeScript and Python call every tool; CHAT_BLESS=1 stores their transcripts
prepare
python_packages mcp/python mcp==2.4.1
npm install --prefix "$target/mcp" --no-audit --no-fund --loglevel=error @modelcontextprotocol/sdk@1.32.3
step "the official MCP clients"
stories --project=ready-made ready-made/mcp
