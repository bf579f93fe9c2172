//! The order of the modules within the large parts, which keeps their imports free of cycles.

use super::imports::{module_of, used_paths};
use super::{code_without_comments, source_files};

/// Folders, each with its modules from the bottom to the top. A module may use only those before it.
const LAYERS: &[(&str, &str)] = &[
    (
        "node",
        "support config practice store files clock accounts job_order notify online apps monitoring health rooms room_access shared stats replicator session dispatch jobs features control transport cluster start",
    ),
    (
        "node::accounts",
        "admin facts tokens daily_limits account_store failed_sign_ins sign_in_pauses first_passwords passwords",
    ),
    ("node::online", "presence names people receipts"),
    ("node::monitoring", "busy_rooms linked_bridges metrics"),
    (
        "node::jobs",
        "supervision apps erasing files retention import forwarding notifying mention_notices publish housekeeping unused_rooms room_changes restore_record access external_members standing health",
    ),
    (
        "node::transport",
        "client_socket output control_socket text_mode replay bridge files connection accept",
    ),
    (
        "tui",
        "text layout input model tty rows conversation reading rooms threads writing files people notifications unread urgent personal dialogs offline admin commands view monitor controls update runtime",
    ),
    ("tui::input", "key keys keymap composer input_history"),
    (
        "tui::model",
        "focus ignored timeline offline_copy draft unread directory device_settings room_details room quiet former_user event picker message_list files outcome held_back selection factor_prompt password_prompt reaction_picker search switcher monitor panel state unsent",
    ),
    (
        "tui::rows",
        "table_layout text_renderer list_rows quote_rows reaction_rows footer_rows file_rows timeline_view viewport scrolling screen",
    ),
    (
        "tui::reading",
        "visibility pagination replies reader folding selection first_unread unread on_screen read_marker refresh attention navigation jump",
    ),
    (
        "tui::rooms",
        "room_members membership places departure unknown_room room_states private_rooms unknown_user links quotes list",
    ),
    ("tui::writing", "drafts editor outbox changes sending pins"),
    (
        "tui::people",
        "notify directory full_names members on_demand groups team",
    ),
    (
        "tui::dialogs",
        "former_user answers key_question factor_prompt password_prompt reaction_picker search switcher message_list thread_list card",
    ),
    (
        "tui::commands",
        "support target administration room_states account_security people private_rooms retention rooms settings reading messages profile notifications attention later trial",
    ),
    (
        "tui::view",
        "drawing picker files opening selected_message composer rooms messages people status attention card heading command_list message_list help key_question link lost_room name_prompt factor_prompt reactions search switcher monitor",
    ),
    (
        "tui::controls",
        "back help completion submit message_actions switcher_list actions selection switcher panel typing removing",
    ),
    (
        "tui::update",
        "files responses retention follow_ups attention_sync incoming user_activity room_answers node_frames client_events mouse",
    ),
];

#[test]
fn modules_use_only_modules_in_lower_layers() {
    let mut upward = Vec::new();
    for file in source_files() {
        let module = module_of(&file);
        let is_test = |name: &String| name.ends_with("tests") || name == "test_support";
        if module.iter().any(is_test) {
            continue;
        }
        let code = code_without_comments(&file);
        let code = code.split("#[cfg(test)]\nmod tests {").next().unwrap();
        for used in used_paths(&module, code) {
            if may_use_feature(&module, &used) {
                continue;
            }
            for (folder, layers) in LAYERS {
                let heights = [&module, &used].map(|path| height(path, folder, layers));
                if matches!(heights, [Some(own), Some(other)] if other > own) {
                    upward.push(format!("{} uses {}", file.display(), used.join("::")));
                }
            }
        }
    }
    assert!(upward.is_empty(), "imports from above: {upward:#?}");
}

/// `Shared` hands out the node's features, so the layers from there on may use their interfaces.
fn may_use_feature(module: &[String], used: &[String]) -> bool {
    let (node, layers) = LAYERS[0];
    let shared = layers
        .split_whitespace()
        .position(|layer| layer == "shared");
    used.starts_with(&[node, "features"].map(String::from))
        && height(module, node, layers) >= shared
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
                "{} has no layer: name the module's own path, or add it to LAYERS",
                path.join("::")
            )
        })
    })
}
