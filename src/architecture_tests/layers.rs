//! The order of the layers in the node and the terminal client, and of the node's features.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::imports::{module_of, used_paths};
use super::{code_without_comments, source_files};

/// Each list goes from the bottom to the top. A module may use only those before it.
const NODE: &str = "support config practice store clock accounts job_order online monitoring health hub room_access \
    shared replicator session handler features dispatch jobs transport cluster start";

const FEATURES: &str = "mentions rooms threads unread room_list search people apps messages team trial sign_in \
    notifications paging groups files retention offline_copy import export audit status";

const TUI: &str = "text layout input model tty rows conversation reading rooms threads writing files people \
    notifications unread urgent personal dialogs offline admin commands view monitor controls update runtime";

/// The files in `src/node/features/` that use a later feature, with that feature and the reason.
#[rustfmt::skip]
const UPWARD_USES: &[(&str, &str, &str)] = &[
    ("rooms/notices.rs", "notifications", "settings name rooms, so a rename sends them again"),
    ("rooms/private_rooms.rs", "people", "an external member's rooms belong to their account"),
    ("threads/replies.rs", "paging", "a page's thread shows its timeline"),
    ("unread/messages.rs", "notifications", "muted rooms are left out"),
    ("people/erasing.rs", "sign_in", "erasing ends all ways in"),
    ("people/erasing.rs", "paging", "a page keeps its acknowledgement"),
    ("people/external_members/requests.rs", "sign_in", "an invitation is a ticket, and access ends with all ways in"),
    ("people/moderation.rs", "sign_in", "a ban ends all ways in, and a new owner may need a password"),
    ("people/moderation.rs", "paging", "a ban warns of rotations that it leaves empty"),
    ("people/notices.rs", "notifications", "a person's entry shows until when they are not disturbed"),
    ("people/notices.rs", "groups", "a ban or a new name changes groups"),
    ("team/info.rs", "trial", "the team's description names the trial"),
    ("trial/steps.rs", "paging", "one step pages the visitor"),
    ("sign_in/sign_on/mod.rs", "import", "a sign-on claims the imported person"),
    ("sign_in/tickets.rs", "import", "a claimed person begins in one of their channels"),
    ("notifications/job/noting.rs", "paging", "the reply to an unanswered page notifies only its author"),
    ("notifications/sending.rs", "paging", "a paged person hears that a device has ended"),
    ("notifications/user_settings.rs", "paging", "a device shows when its button was last pressed"),
];

#[test]
fn modules_use_only_lower_layers() {
    let mut upward = Vec::new();
    for (file, code) in product_code() {
        let module = module_of(&file);
        for used in used_paths(&module, &code) {
            let is_upward = |(folder, layers)| {
                let heights = [&module, &used].map(|path| height(path, folder, layers));
                matches!(heights, [Some(own), Some(other)] if other > own)
            };
            if [("node", NODE), ("tui", TUI)].into_iter().any(is_upward)
                && !may_use_feature(&module, &used)
            {
                upward.push(format!("{} uses {}", file.display(), used.join("::")));
            }
        }
    }
    assert!(upward.is_empty(), "imports from above: {upward:#?}");
}

#[test]
fn features_use_only_earlier_features() {
    let mut upward = BTreeSet::new();
    for (file, code) in product_code() {
        let module = module_of(&file);
        let Some(own) = height(&module, "node::features", FEATURES) else {
            continue;
        };
        // One form of the administration shows what several features know.
        if module.iter().any(|name| name == "admin") {
            continue;
        }
        for later in FEATURES.split_whitespace().skip(own + 1) {
            if uses_feature(&module, &code, later) {
                upward.insert((file.clone(), later));
            }
        }
    }
    let folder = Path::new("src/node/features");
    let allowed = UPWARD_USES
        .iter()
        .map(|(file, feature, _)| (folder.join(file), *feature));
    assert_eq!(
        upward,
        allowed.collect(),
        "change the code, or else UPWARD_USES"
    );
}

/// Returns each source file with its code, without comments and tests.
fn product_code() -> impl Iterator<Item = (PathBuf, String)> {
    let is_test = |name: &String| name.ends_with("tests") || name == "test_support";
    let files = source_files()
        .into_iter()
        .filter(move |file| !module_of(file).iter().any(is_test));
    files.map(|file| {
        let code = code_without_comments(&file);
        let code = code.split("#[cfg(test)]\nmod tests {").next().unwrap();
        (file, code.to_owned())
    })
}

/// A call such as `shared.paging()` needs no import, so it counts too.
fn uses_feature(module: &[String], code: &str, feature: &str) -> bool {
    let interface = ["node", "features", feature].map(String::from);
    let without_spaces: String = code.split_whitespace().collect();
    used_paths(module, code)
        .iter()
        .any(|used| used.starts_with(&interface))
        || without_spaces.contains(&format!("shared.{feature}()"))
}

/// `Shared` keeps the features' state and tells them of changes, so the layers from there on may use their interfaces.
fn may_use_feature(module: &[String], used: &[String]) -> bool {
    let shared = NODE.split_whitespace().position(|layer| layer == "shared");
    used.starts_with(&["node", "features"].map(String::from))
        && height(module, "node", NODE) >= shared
}

/// Returns the layer of the module of `folder` in which `path` lies, if it lies in one.
fn height(path: &[String], folder: &str, layers: &str) -> Option<usize> {
    let folder: Vec<String> = folder.split("::").map(String::from).collect();
    let name = path.strip_prefix(&folder[..])?.first()?;
    // A type that the folder itself exports is in no layer.
    name.starts_with(char::is_lowercase).then(|| {
        let at = layers.split_whitespace().position(|layer| layer == name);
        at.unwrap_or_else(|| {
            panic!(
                "{} has no layer: name the module's own path, or add it to a list in this file",
                path.join("::")
            )
        })
    })
}
