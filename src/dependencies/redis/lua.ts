/**
 * The Lua of js-redis-server has 32-bit C integers, and passes numbers to commands with 14 digits.
 * Its libraries are read-only, so each script starts with corrected local copies.
 */

/** The command with which a script reports what it cannot do. */
export const refuseCommand = 'ordeal.refuse';

const common = `
local function __with(library, own) return setmetatable(own, { __index = library }) end
local function __refuse(what) redis.call('${refuseCommand}', what) end
local function __exact(...)
  local words, count = { ... }, select('#', ...)
  for at = 1, count do
    local word = words[at]
    if type(word) == 'number' then
      local text = string.format('%.0f', word)
      if word % 1 ~= 0 or math.abs(word) > 2^62 then
        for digits = 15, 17 do
          text = string.format('%.' .. digits .. 'g', word)
          if tonumber(text) == word then break end
        end
      end
      words[at] = text
    end
  end
  return unpack(words, 1, count)
end
local redis = __with(redis, {
  call = function(...) return redis.call(__exact(...)) end,
  pcall = function(...) return redis.pcall(__exact(...)) end,
})
local server = redis`;

const format = `
local string = __with(string, { format = function(pattern, ...)
  local values, at = { ... }, 0
  pattern = string.gsub(pattern, '%%([-+ #0]*)(%d*)(%.?%d*)(.)', function(flags, width, precision, kind)
    if kind == '%' then return end
    at = at + 1
    local value = kind:find('[diouxX]') and tonumber(values[at] or '')
    if not value or (value < 2^31 and value > (kind:find('[di]') and -2^31 or -1)) then return end
    value = math.modf(value)
    if math.abs(value) >= 2^63 or precision ~= '' or flags:find('#') or kind == 'o' or (kind == 'u' and value < 0) then
      __refuse('string.format with %' .. flags .. width .. precision .. kind .. ' and ' .. value)
    end
    values[at] = value
    if not kind:find('[xX]') then return '%' .. flags .. width .. '.0f' end
    local text = string.format('%' .. kind .. '%08' .. kind, math.floor(value / 2^32) % 2^32, value % 2^32):gsub('^0', '')
    values[at] = string.rep('0', flags:find('^[^-]*0[^-]*$') and (tonumber(width) or 0) - #text or 0) .. text
    return '%' .. (flags:match('-') or '') .. width .. 's'
  end)
  return string.format(pattern, unpack(values, 1, select('#', ...)))
end })
local function __format(self, ...)
  return (type(self) == 'string' and string or self).format(self, ...)
end`;

const tonumber = `
local tonumber = function(text, base)
  local value = tonumber(text, base)
  if not value or (tonumber(base or 10) == 10) or value < 2^32 - 1 then return value end
  local digits = string.match(text, tonumber(base) == 16 and '^%s*0[xX](%w+)' or '^$') or string.match(text, '%w+')
  value = 0
  for digit in digits:gmatch('.') do value = value * base + tonumber(digit, base) end
  if value > 2^53 and tonumber(base) == 16 then value = math.min(tonumber('0x' .. digits), 2^64)
  elseif value > 2^53 then __refuse('tonumber with a base and more than 53 bits') end
  if string.find(text, '-', 1, true) then __refuse('tonumber with a base and a negative number') end
  return value
end`;

const struct = `
local struct = __with(function(_, name) return function(layout, ...)
  if string.find(layout, '[lLT]') or string.find(layout, '[iI][5-8]') then __refuse('struct with integers of more than 4 bytes') end
  return struct[name](layout, ...)
end end, {})`;

const parts = [
  [/\bformat\b/, format],
  [/\btonumber\b/, tonumber],
  [/\bstruct\b/, struct],
] as const;

/** `('%d'):format(n)` would use the read-only library. */
const formatMethod = /(\((?:'[^'\n]*'|"[^"\n]*")\)|(?<![\w.\])])[a-z_][\w.]*):format\((?!\s*\))/gi;

/** The additions are all on the first line, so the script keeps its line numbers. */
export function withExactNumbers(script: string): string {
  const prelude = common + parts.map(([use, code]) => (use.test(script) ? code : '')).join('');
  return `${prelude.replace(/\n */g, ' ')}; ${script.replace(formatMethod, '__format($1, ')}`;
}
