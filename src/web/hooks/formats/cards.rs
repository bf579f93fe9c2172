//! Converts the messages of Discord and Microsoft Teams. They have the parts of Mattermost's attachments under other
//! names, and Markdown in their texts, so each becomes a list of such attachments.

use chat_markup::slack_markup::mattermost_attachments;
use serde_json::{Value, json};

use super::{elements, first_text, text};

pub(super) fn discord_embeds(body: &Value) -> String {
    let embeds = elements(body, "/embeds").iter().map(|embed| {
        json!({
            "color": embed["color"].as_u64().map(|colour| format!("{colour:06x}")),
            "author_name": embed["author"]["name"],
            "author_link": embed["author"]["url"],
            "title": embed["title"],
            "title_link": embed["url"],
            "text": embed["description"],
            "fields": fields(elements(embed, "/fields")),
            "image_url": embed["image"]["url"],
            "footer": embed["footer"]["text"],
        })
    });
    mattermost_attachments(&embeds.collect::<Vec<_>>())
}

/// Converts adaptive cards, or the older message card.
pub(super) fn teams(body: &Value) -> String {
    let mut parts = Vec::new();
    let attached = elements(body, "/attachments")
        .iter()
        .map(|attached| &attached["content"]);
    for card in attached
        .chain([body])
        .filter(|card| card["type"] == "AdaptiveCard")
    {
        push_adaptive(&mut parts, card);
    }
    let has = |key: &str| !body[key].is_null();
    let is_message_card = ["@type", "themeColor", "sections", "potentialAction"]
        .into_iter()
        .any(has);
    if is_message_card {
        return message_card(body);
    }
    if !parts.is_empty() {
        parts.insert(0, json!({"title": body["title"], "text": body["text"]}));
    }
    mattermost_attachments(&parts)
}

fn message_card(card: &Value) -> String {
    let mut parts = vec![json!({
        "color": card["themeColor"],
        "title": card["title"],
        "text": card["text"],
        "fallback": card["summary"],
    })];
    for section in elements(card, "/sections") {
        parts.push(json!({"title": section["title"]}));
        let keys = ["activityTitle", "activitySubtitle", "activityText", "text"];
        parts.extend(keys.map(|key| json!({"text": section[key]})));
        parts.push(json!({"fields": fields(elements(section, "/facts")), "actions": card_buttons(section)}));
    }
    parts.push(json!({"actions": card_buttons(card)}));
    mattermost_attachments(&parts)
}

fn card_buttons(owner: &Value) -> Vec<Value> {
    let button = |action: &Value| json!({"text": action["name"], "url": first_text(action, &["/targets/0/uri", "/target/0"])});
    elements(owner, "/potentialAction")
        .iter()
        .map(button)
        .collect()
}

fn push_adaptive(parts: &mut Vec<Value>, element: &Value) {
    let is_heading =
        element["style"] == "heading" || text(element, "/weight").eq_ignore_ascii_case("bolder");
    let colour = first_text(element, &["/color", "/style"]);
    match text(element, "/type") {
        "TextBlock" if is_heading => parts.push(json!({"color": colour, "title": element["text"]})),
        "TextBlock" => parts.push(json!({"color": colour, "text": element["text"]})),
        "RichTextBlock" => {
            let runs = elements(element, "/inlines").iter();
            let joined: String = runs.map(|run| first_text(run, &["", "/text"])).collect();
            parts.push(json!({"text": joined}));
        }
        "CodeBlock" => {
            parts.push(json!({"text": format!("````\n{}\n````", text(element, "/codeSnippet"))}))
        }
        "FactSet" => parts.push(json!({"fields": fields(elements(element, "/facts"))})),
        "Image" if text(element, "/url").starts_with("http") => {
            parts.push(json!({"image_url": element["url"]}))
        }
        "Action.OpenUrl" => {
            parts.push(json!({"actions": [{"text": element["title"], "url": element["url"]}]}))
        }
        _ => {
            let lists = [
                "/body",
                "/items",
                "/columns",
                "/rows",
                "/cells",
                "/images",
                "/actions",
                "/card/body",
            ];
            for inner in lists.into_iter().flat_map(|list| elements(element, list)) {
                push_adaptive(parts, inner);
            }
        }
    }
}

fn fields(facts: &[Value]) -> Vec<Value> {
    let field = |fact: &Value| json!({"title": first_text(fact, &["/name", "/title"]), "value": fact["value"]});
    facts.iter().map(field).collect()
}
