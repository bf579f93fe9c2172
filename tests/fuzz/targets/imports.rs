//! An import into an empty chat. The input is a folder: each file begins with a line `==> PATH`.

use std::fs;
use std::path::{Component, Path};

use chat_import::{Host, Import, ImportError, ImportFormat, Node};
use chat_protocol::control::{ControlAnswer, ControlRequest, FoundRoom};
use jiff::tz::TimeZone;

pub fn run(source: ImportFormat, input: &[u8]) {
    let folder = tempfile::tempdir().unwrap();
    unpack(input, folder.path());
    let options = Import {
        source,
        files: vec![folder.path().to_owned()],
        dry_run: false,
        room: None,
        encoding: None,
        zone: (source == ImportFormat::Irc)
            .then(|| TimeZone::posix("CET-1CEST,M3.5.0,M10.5.0/3").unwrap()),
        files_folder: None,
        download: None,
        slack_token_file: None,
        allow: Vec::new(),
    };
    let runtime = tokio::runtime::Builder::new_current_thread()
        .build()
        .unwrap();
    if let Err(error) = runtime.block_on(chat_import::run(&options, &EmptyChat)) {
        assert!(
            matches!(&error, ImportError::Failed(why) if !why.is_empty()),
            "{error:?}"
        );
    }
}

fn unpack(input: &[u8], folder: &Path) {
    let mut files: Vec<(_, Vec<u8>)> = Vec::new();
    for line in input.split_inclusive(|byte| *byte == b'\n') {
        match (line.strip_prefix(b"==> "), files.last_mut()) {
            (Some(name), _) => files.push((String::from_utf8_lossy(name), Vec::new())),
            (None, Some((_, content))) => content.extend(line),
            (None, None) => {}
        }
    }
    for (name, content) in files {
        let name = Path::new(name.trim());
        if name
            .components()
            .all(|it| matches!(it, Component::Normal(_)))
        {
            let path = folder.join(name);
            // The file system rejects some names.
            let _ =
                fs::create_dir_all(path.parent().unwrap()).and_then(|()| fs::write(path, content));
        }
    }
}

struct EmptyChat;

impl Host for EmptyChat {
    async fn connect(&self) -> Result<impl Node, ImportError> {
        Ok(EmptyChat)
    }

    fn print(&self, _: &str) -> Result<(), ImportError> {
        Ok(())
    }

    fn notice(&self, _: &str) {}
}

impl Node for EmptyChat {
    async fn exchange(&mut self, request: ControlRequest) -> Result<ControlAnswer, ImportError> {
        // A request that the node cannot read would end the import in its middle.
        let line = serde_json::to_string(&request).unwrap();
        let request = serde_json::from_str(&line).unwrap_or_else(|error| panic!("{error}: {line}"));
        Ok(match request {
            ControlRequest::FileRules {} => ControlAnswer::FileRules {
                max: 4096,
                page: "https://chat.example/".to_owned(),
            },
            ControlRequest::FindImported { ids } => ControlAnswer::Found {
                rooms: vec![None; ids.len()],
            },
            ControlRequest::FindRooms { channels } => ControlAnswer::FoundRooms {
                rooms: channels
                    .into_iter()
                    .map(|(_, name)| FoundRoom {
                        earlier: None,
                        named: name.clone(),
                        shown: name,
                    })
                    .collect(),
            },
            ControlRequest::ImportedPeople {} => {
                ControlAnswer::ImportedPeople { people: Vec::new() }
            }
            ControlRequest::ClosableRooms { channels } => ControlAnswer::ClosableRooms {
                rooms: vec![None; channels.len()],
            },
            ControlRequest::UsedRooms { .. } => ControlAnswer::UsedRooms { rooms: Vec::new() },
            ControlRequest::SettleImport { .. } => ControlAnswer::Settled(Default::default()),
            ControlRequest::ImportPeople { .. } | ControlRequest::ImportEvents { .. } => {
                ControlAnswer::Imported(Default::default())
            }
            ControlRequest::CurrentRun {} => ControlAnswer::CurrentRun { run: None },
            _ => ControlAnswer::Done {},
        })
    }
}
