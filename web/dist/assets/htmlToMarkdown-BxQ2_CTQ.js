import{tn as e}from"./index-CoqiyHpR.js";var t=1e6,n=/^(P|DIV|H[1-6]|LI|TR|D[TD]|SECTION|ARTICLE|HEADER|FOOTER|CAPTION|FIGCAPTION)$/,r={B:`**`,STRONG:`**`,I:`*`,EM:`*`,S:`~~`,DEL:`~~`};function i(e,n){if(e.length>t||!/<(a|li|table)\b/i.test(e)||/^https?:\S+$/.test(n.trim()))return null;let{body:r}=new DOMParser().parseFromString(e,`text/html`);for(let e of r.querySelectorAll(`script, style, title, template, [hidden]`))e.remove();if(![...r.querySelectorAll(`a`)].some(e=>l(e)&&e.textContent.trim()!==``&&!e.closest(`pre`))&&!r.querySelector(`li`)&&![...r.querySelectorAll(`table`)].some(f)||[...r.querySelectorAll(`[style*=white-space]`)].some(a))return null;for(let e of r.querySelectorAll(`:is(pre, code) :is(br, div, p, li)`))e.tagName===`BR`?e.replaceWith(`
`):!e.textContent.endsWith(`
`)&&!e.querySelector(`br, div, p, li`)&&e.append(`
`);let i=o(r).trim(),s=i.toLowerCase().replace(/[*~`[]|\]\(http[^\s)]*\)/g,``);return[...new Set(n.toLowerCase().replace(/^\s*\w{1,3}[.)]\s/gm,``).match(/[\p{L}\p{N}]+/gu))].every(e=>s.includes(e))?i:null}function a(e){return/white-space[a-z-]*:\s*(pre|break)/.test(e.getAttribute(`style`)??``)&&!e.closest(`pre`)&&/\S\s*\n\s*\S|^(\t| {2})/.test(e.textContent)}function o(e){let t=``;for(let n of e.childNodes){let e=s(n);t+=t.endsWith(`
`)&&n.nodeName!==`BR`?e.replace(/^[ \n]/,``):e}return t}function s(t){if(t instanceof Text)return t.data.replace(/\s+/g,` `);if(!(t instanceof HTMLElement))return``;let i=t instanceof HTMLTableElement&&f(t);if(i)return p(t,i);let a=()=>o(t);switch(t.tagName===`CODE`&&t.textContent.includes(`
`)?`PRE`:t.tagName){case`BR`:return`
`;case`IMG`:return t.getAttribute(`alt`)??``;case`A`:return c(a(),e=>u(e,l(t)));case`CODE`:return t.querySelector(`a`)?a():c(t.textContent,e=>e.includes("`")?`\`\` ${e} \`\``:`\`${e}\``);case`PRE`:return[``,e(t.textContent),t.textContent.trimEnd(),e(t.textContent),``].join(`
`);case`UL`:case`OL`:return d(t);case`BLOCKQUOTE`:return`
${a().trim().replace(/^/gm,`> `)}
`;case`TD`:case`TH`:return`${a()} `}let s=/font-weight:\s*normal/.test(t.getAttribute(`style`)??``)?``:/^H\d$/.test(t.tagName)?`**`:r[t.tagName]??``,m=c(a(),e=>e.includes(`
`)||e.startsWith(s)?e:s+e+s);return n.test(t.tagName)?`
${m.trim()}
`:m}function c(e,t){return e.replace(/\S([^]*\S)?/,e=>t(e))}function l(e){let t=e.getAttribute(`href`)?.trim()??``;return/^(https?:\/\/|mailto:)/i.test(t)?t:``}function u(e,t){if(t===``||[e,`${e}/`,`mailto:${e}`].includes(t))return e;if(t.startsWith(`mailto:`))return`${e} (${t.slice(7)})`;let n=t.replace(/[ ()|]/g,e=>`%${e.charCodeAt(0).toString(16)}`);return`[${e.replace(/\s+/g,` `)}](${n})`}function d(e){let t=e instanceof HTMLOListElement?e.start:null;return`
${[...e.children].map(e=>{let n=e.tagName===`LI`?t===null?`- `:`${t++}. `:`   `;return n+s(e).trim().replaceAll(`
`,`
${` `.repeat(n.length)}`)}).join(`
`)}
`}function f(e){let t=Array.from(e.rows,()=>[]),n=new Set;return t.forEach((r,i)=>{let a=0;for(let o of e.rows[i]?.cells??[]){for(;r[a]!==void 0;)a++;for(let e of t.slice(i,i+(o.rowSpan||t.length)))for(let t=0;t<o.colSpan;t++)e[a+t]=null;r[a]=o,o.textContent.trim()!==``&&n.add(a)}}),n.size>1&&t.length>1&&!e.querySelector(`table, pre`)?t:null}function p({caption:e},t){let n=t.reduce((e,t)=>Math.max(e,t.length),0),r=t.map(e=>`| ${Array.from({length:n},(t,n)=>(e=>e?o(e).trim().replace(/\s+/g,` `).replaceAll(`|`,`\\|`):``)(e[n])).join(` | `)} |`);return r.splice(1,0,`|${`---|`.repeat(n)}`),`${e?s(e):`
`}${r.join(`
`)}

`}export{i as htmlToMarkdown};